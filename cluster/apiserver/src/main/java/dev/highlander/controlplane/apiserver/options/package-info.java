/**
 * What may be chosen of an API server.
 *
 * <p>In: the choices of whoever starts one. Out: the same to all rooms that need them.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.options;

import org.jspecify.annotations.NullMarked;
