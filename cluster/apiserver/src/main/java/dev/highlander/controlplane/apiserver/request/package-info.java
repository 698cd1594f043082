/**
 * Request parsing: resolves the method and URL against the registry into a {@link
 * dev.highlander.controlplane.apiserver.request.RequestInfo}, and reads the list, write and delete options.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.request;

import org.jspecify.annotations.NullMarked;
