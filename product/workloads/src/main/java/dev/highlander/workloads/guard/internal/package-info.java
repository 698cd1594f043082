/** Two types that belong to {@code workloads.internal.guard.pod}, and are here because the signatures of released methods name them. No API. */
@NullMarked
package dev.highlander.workloads.guard.internal;

import org.jspecify.annotations.NullMarked;
