package dev.highlander.controlplane.controllers.autoscale;

import java.time.Duration;
import java.time.Instant;

/**
 * What a pod used of one resource.
 *
 * @param milli thousandths of cores or bytes
 * @param at when the time that this is about ended
 * @param window how long it was
 */
record Sample(long milli, Instant at, Duration window) {}
