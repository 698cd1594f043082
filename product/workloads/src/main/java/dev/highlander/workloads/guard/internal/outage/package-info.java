/** Estimates the outage after a node's loss, from what a manifest or a cluster shows. Pure. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.workloads.guard.internal.outage;

import org.jspecify.annotations.NullMarked;
