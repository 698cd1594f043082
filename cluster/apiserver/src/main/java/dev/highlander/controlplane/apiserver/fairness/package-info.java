/**
 * Keeps one client's storm from being another's weather.
 *
 * <p>In comes who asks and what for, out comes permission to go on, sooner or later, or 429. Each client has a bucket of tokens
 * ({@link dev.highlander.controlplane.apiserver.fairness.TokenBucket}); those who have one wait for a seat, taking turns by client
 * ({@link dev.highlander.controlplane.apiserver.fairness.FairSeats}).
 */
@NullMarked
package dev.highlander.controlplane.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
