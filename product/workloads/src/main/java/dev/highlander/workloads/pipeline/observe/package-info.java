/** Takes the snapshot of a declared workload from the caches. */
@NullMarked
package dev.highlander.workloads.pipeline.observe;

import org.jspecify.annotations.NullMarked;
