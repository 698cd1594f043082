/** Tests of the witness that judges replicas. */
@NullMarked
package dev.highlander.bench.operators;

import org.jspecify.annotations.NullMarked;
