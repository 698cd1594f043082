/**
 * The commands of the guard: {@code lock} for a program on any machine, {@code inject} for existing manifests.
 */
@NullMarked
package dev.highlander.app.guard;

import org.jspecify.annotations.NullMarked;
