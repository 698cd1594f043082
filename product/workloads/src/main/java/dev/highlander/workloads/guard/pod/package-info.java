/** What a guarded pod and its helper pods look like, for the controller and for {@code inject}. No API. */
@NullMarked
package dev.highlander.workloads.guard.pod;

import org.jspecify.annotations.NullMarked;
