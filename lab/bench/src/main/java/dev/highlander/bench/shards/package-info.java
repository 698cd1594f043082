/**
 * How shards do: where keys lie beside published ways to place them, and what manager and workers take for their work.
 *
 * <p>In: the options of {@code bench shards}. Out: a report. The published algorithms are written here for the comparison, and for nothing else. Manager,
 * workers and API server are in this process, as they are in {@code up}.
 */
@NullMarked
package dev.highlander.bench.shards;

import org.jspecify.annotations.NullMarked;
