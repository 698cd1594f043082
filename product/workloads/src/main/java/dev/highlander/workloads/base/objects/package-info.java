/** The names, labels and annotations of a workload's objects, and what they say. Pure. */
@NullMarked
package dev.highlander.workloads.base.objects;

import org.jspecify.annotations.NullMarked;
