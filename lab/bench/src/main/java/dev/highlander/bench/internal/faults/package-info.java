/** The checker of {@code scripts/three-servers --random}. It judges by the records that the programs have written. No API. */
@NullMarked
package dev.highlander.bench.internal.faults;

import org.jspecify.annotations.NullMarked;
