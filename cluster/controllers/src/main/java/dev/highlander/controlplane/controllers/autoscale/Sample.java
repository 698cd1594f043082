package dev.highlander.controlplane.controllers.autoscale;

import java.time.Duration;
import java.time.Instant;

/**
 * A pod's usage of one resource.
 *
 * @param milli thousandths of a core or byte
 * @param at the end of the measurement window
 * @param window the window's length
 */
record Sample(long milli, Instant at, Duration window) {}
