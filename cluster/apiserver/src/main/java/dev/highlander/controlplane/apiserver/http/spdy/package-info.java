/**
 * SPDY/3.1, the ancestor of HTTP/2 that {@code kubectl port-forward} and older clients still speak: several streams over one connection.
 *
 * <p>In: a connection that has agreed to it. Out: the streams that the client opens. Only what those clients use is here: no pushed
 * streams, no priorities, and no flow control, which they do not have either.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.http.spdy;

import org.jspecify.annotations.NullMarked;
