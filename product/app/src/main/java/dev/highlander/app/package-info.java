/**
 * The product's commands, which wire its parts together. The cluster and the lab add theirs as a {@link
 * dev.highlander.app.CommandGroup}.
 *
 * <p>In: a command line. Out: running parts, and an exit code: 0 for success, 1 for a failure, 2 for a usage error.
 */
@NullMarked
package dev.highlander.app;

import org.jspecify.annotations.NullMarked;
