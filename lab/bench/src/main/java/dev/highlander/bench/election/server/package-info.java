/**
 * Redis, PostgreSQL and Kubernetes servers for the benchmarks.
 *
 * <p>A temporary {@link dev.highlander.bench.election.server.StoreServer} can be stopped, killed, restarted with its
 * data, paused, or made to reject writes. An external server, given by its address, is never disturbed.
 */
@NullMarked
package dev.highlander.bench.election.server;

import org.jspecify.annotations.NullMarked;
