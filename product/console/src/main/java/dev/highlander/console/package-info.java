/**
 * The console's HTTP server: the status API, Prometheus metrics, the web pages, and commands for the leader and for
 * workloads.
 *
 * <p>It reads from a {@link dev.highlander.console.model.StatusSource}, and keeps the Go controller's endpoints. By
 * default it listens on loopback and accepts only local host names. On any other address it requires a token or a
 * client certificate.
 */
@NullMarked
package dev.highlander.console;

import org.jspecify.annotations.NullMarked;
