/**
 * Derives the status of a workload, and publishes it in its custom resource, in events and to the console.
 */
@NullMarked
package dev.highlander.workloads.pipeline.status;

import org.jspecify.annotations.NullMarked;
