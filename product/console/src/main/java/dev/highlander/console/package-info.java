/**
 * The console: status, metrics and the dashboard over HTTP, and orders to the leader and to single workloads.
 *
 * <p>In: requests, and a {@link dev.highlander.console.model.StatusSource} to ask. Out: the endpoints that users of the Go controller
 * know, Prometheus metrics, a live page. Bound to loopback unless told otherwise, and then answers only to names of this machine; reached
 * from elsewhere it wants a token or a certificate. A slow reader harms itself alone.
 */
@NullMarked
package dev.highlander.console;

import org.jspecify.annotations.NullMarked;
