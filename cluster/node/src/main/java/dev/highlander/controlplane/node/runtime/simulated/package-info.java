/** In-memory containers for tests and benchmarks. The pod label {@code outcome} selects their behaviour. */
@NullMarked
package dev.highlander.controlplane.node.runtime.simulated;

import org.jspecify.annotations.NullMarked;
