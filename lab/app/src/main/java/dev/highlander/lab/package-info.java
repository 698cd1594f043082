/**
 * {@code highlander bench}: the commands for benchmarks, simulations and fault injection. They print tables or JSON,
 * and their exit code reports whether a guarantee was violated.
 */
@NullMarked
package dev.highlander.lab;

import org.jspecify.annotations.NullMarked;
