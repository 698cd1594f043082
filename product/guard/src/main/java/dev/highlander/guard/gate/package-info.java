/**
 * The agent's side of the gate, the C program in {@code src/main/c} that runs a program only until the deadline that it was granted.
 */
@NullMarked
package dev.highlander.guard.gate;

import org.jspecify.annotations.NullMarked;
