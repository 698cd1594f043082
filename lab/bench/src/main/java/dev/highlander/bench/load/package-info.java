/**
 * A low-overhead load generator for HTTP/1.1 over TLS.
 *
 * <p>Each client runs a {@link dev.highlander.bench.load.Script} against an {@link dev.highlander.bench.load.Endpoint},
 * and records counts and latencies. Only a response's status and framing are parsed, so the client's cost is the same
 * for every server.
 */
@NullMarked
package dev.highlander.bench.load;

import org.jspecify.annotations.NullMarked;
