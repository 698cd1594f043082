/**
 * Connections to an API server: kubectl-compatible kubeconfig loading, which yields a fabric8 {@code Config}, and an
 * {@code HttpClient.Factory} whose clients detect and replace dead connections.
 */
@NullMarked
package dev.highlander.reconcile.connection;

import org.jspecify.annotations.NullMarked;
