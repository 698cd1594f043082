/**
 * The request pipeline and the endpoints. A request is authenticated, parsed and authorized, and then served as a
 * resource, a watch, a subresource or a non-resource URL.
 *
 * <p>This package ties the API server's other packages together.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.endpoint;

import org.jspecify.annotations.NullMarked;
