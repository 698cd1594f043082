/**
 * The HTTP transport, built on Jetty: TLS, HTTP/1.1, HTTP/2 and WebSocket.
 *
 * <p>Each request becomes an {@link dev.highlander.controlplane.apiserver.http.Exchange}, which a {@link
 * dev.highlander.controlplane.apiserver.http.Handler} serves on a virtual thread. Nothing here is specific to
 * Kubernetes.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.http;

import org.jspecify.annotations.NullMarked;
