/**
 * What a guarded pod and its helper pods look like, and the rights that its agent needs. For the controller and for
 * {@code inject}.
 */
@NullMarked
package dev.highlander.workloads.guard.pod;

import org.jspecify.annotations.NullMarked;
