/** Estimates the outage after the loss of a holder's node, from a cluster or from a manifest. */
@NullMarked
package dev.highlander.workloads.guard.outage;

import org.jspecify.annotations.NullMarked;
