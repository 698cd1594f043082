/**
 * Other people's objects, which {@code highlander inject} or the label has guarded: {@code manifest} and {@code label}
 * add the guard, {@code discovery} finds the objects, and {@code rollout} finishes their changes.
 */
@NullMarked
package dev.highlander.workloads.injected;

import org.jspecify.annotations.NullMarked;
