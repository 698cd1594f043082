/**
 * Connections to an API server: kubeconfigs read as kubectl reads them, and clients that replace a connection whose packets are lost.
 * A file or the environment comes in; fabric8's {@code Config} and {@code HttpClient.Factory} go out.
 */
@NullMarked
package dev.highlander.reconcile.connection;

import org.jspecify.annotations.NullMarked;
