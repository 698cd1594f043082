/**
 * The entry point and the list of commands. The cluster and the lab add theirs as a {@link CommandGroup}. The packages
 * below form floors, each of which uses only lower ones: {@code cli}, {@code connect}, {@code controller}, and then one
 * package for each family of commands.
 *
 * <p>In: a command line. Out: running parts, and an exit code: 0 for success, 1 for a failure, 2 for a usage error.
 */
@NullMarked
package dev.highlander.app;

import org.jspecify.annotations.NullMarked;
