/**
 * The API server benchmark, which runs the same load against a server and a baseline in alternating rounds.
 *
 * <p>It takes two {@linkplain dev.highlander.bench.server.ServerUnderTest servers}, and produces a
 * {@link dev.highlander.bench.api.Report} with throughput, latencies, their ratios, and whether the targets are met.
 */
@NullMarked
package dev.highlander.bench.api;

import org.jspecify.annotations.NullMarked;
