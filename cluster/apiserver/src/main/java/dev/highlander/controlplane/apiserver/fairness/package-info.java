/**
 * Rate limiting, fair queuing and load shedding, so that one client cannot starve the others.
 *
 * <p>Each client has a token bucket, and admitted requests share a concurrency limit round-robin. Requests also queue
 * during CPU overload, and bulk deletion yields to them. Rejected requests get a 429. The entry point is {@link
 * dev.highlander.controlplane.apiserver.fairness.FlowControl}.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
