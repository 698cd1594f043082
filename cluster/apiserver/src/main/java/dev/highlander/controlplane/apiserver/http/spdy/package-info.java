/**
 * A minimal SPDY/3.1 server, for {@code kubectl port-forward} and older streaming clients.
 *
 * <p>It multiplexes client-opened streams over an upgraded connection. Like those clients, it has no server push,
 * priorities or flow control.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.http.spdy;

import org.jspecify.annotations.NullMarked;
