/** {@code highlander demo}: each system with one fault, built from the real commands and the benchmarks' processes and checks. */
@NullMarked
package dev.highlander.bench.internal.demo;

import org.jspecify.annotations.NullMarked;
