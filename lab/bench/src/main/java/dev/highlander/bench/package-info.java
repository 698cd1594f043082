/**
 * The subcommands of {@code highlander bench}. Each parses its options, runs a benchmark from a subpackage, prints a
 * table, and optionally writes JSON.
 */
@NullMarked
package dev.highlander.bench;

import org.jspecify.annotations.NullMarked;
