/** Tests the operators benchmark's detection of overlaps and waits. */
@NullMarked
package dev.highlander.bench.operators;

import org.jspecify.annotations.NullMarked;
