/**
 * Reads the desired state, the informer cache and the controller's timers into an immutable snapshot of one workload.
 */
@NullMarked
package dev.highlander.workloads.base.objects;

import org.jspecify.annotations.NullMarked;
