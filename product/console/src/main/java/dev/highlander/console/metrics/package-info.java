/**
 * Prometheus metrics, under the names that the Go controller's dashboards and alerts use.
 *
 * <p>The controller updates counters and histograms, and gauges are read from the
 * {@link dev.highlander.console.model.StatusSource} at each scrape. Labels have bounded cardinality: they hold names of
 * workloads and operations, never ids.
 */
@NullMarked
package dev.highlander.console.metrics;

import org.jspecify.annotations.NullMarked;
