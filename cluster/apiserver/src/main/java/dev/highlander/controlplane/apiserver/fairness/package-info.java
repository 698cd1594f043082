/**
 * Keeps one client's storm from being another's weather.
 *
 * <p>In comes who asks and what for, out comes permission to go on, sooner or later, or 429. Each client has a bucket of tokens
 * ({@link dev.highlander.controlplane.apiserver.fairness.TokenBucket}); those who have one wait for a seat, taking turns by client
 * ({@link dev.highlander.controlplane.apiserver.fairness.FairSeats}). When the CPUs are overloaded
 * ({@link dev.highlander.controlplane.apiserver.fairness.SchedulingDelay}) requests queue in the same way, and bulk deletion yields to them
 * ({@link dev.highlander.controlplane.apiserver.fairness.BackgroundWork}).
 */
@NullMarked
package dev.highlander.controlplane.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
