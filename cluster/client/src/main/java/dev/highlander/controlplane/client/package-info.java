/**
 * A fabric8 Kubernetes client that calls the API server in the same JVM, without a network.
 *
 * <p>Each request is passed to a {@link dev.highlander.controlplane.apiserver.http.Handler} on a virtual thread, as a
 * fixed user. Bodies are neither copied nor encrypted, and a slow reader blocks only its own writer.
 */
@NullMarked
package dev.highlander.controlplane.client;

import org.jspecify.annotations.NullMarked;
