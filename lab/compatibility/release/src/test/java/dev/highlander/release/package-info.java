/**
 * Tests that the working tree keeps what the last release promised: its Java API, its user interface, its stored data and its running pods.
 *
 * <p>
 * The release is compiled from git history and runs in child JVMs. See docs/stability.md.
 */
@NullMarked
package dev.highlander.release;

import org.jspecify.annotations.NullMarked;
