/**
 * What the leader knows of a guarded workload, declared or injected. The types do no I/O. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard.model;

import org.jspecify.annotations.NullMarked;
