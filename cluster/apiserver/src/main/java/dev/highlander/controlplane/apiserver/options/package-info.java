/** The API server's configuration. */
@NullMarked
package dev.highlander.controlplane.apiserver.options;

import org.jspecify.annotations.NullMarked;
