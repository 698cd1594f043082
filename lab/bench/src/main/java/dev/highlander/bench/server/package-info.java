/**
 * Starts API servers as child processes, or connects to external ones.
 *
 * <p>A running server provides its {@link dev.highlander.bench.load.Endpoint}, startup time and memory use. Child
 * processes are always stopped, even if the benchmark is interrupted.
 */
@NullMarked
package dev.highlander.bench.server;

import org.jspecify.annotations.NullMarked;
