/**
 * The gate, a Bash script that runs a program only until the deadline that it was granted, and the files through which it talks to the agent.
 */
@NullMarked
package dev.highlander.guard.gate;

import org.jspecify.annotations.NullMarked;
