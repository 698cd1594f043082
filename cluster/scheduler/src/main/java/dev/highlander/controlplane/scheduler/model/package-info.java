/**
 * The scheduler's cache: parsed pods, nodes and volumes, with totals and counts that are maintained incrementally.
 *
 * <p>Filters and scores read it through {@link dev.highlander.controlplane.scheduler.model.Cluster}. It uses no
 * threads, I/O or clock.
 */
@NullMarked
package dev.highlander.controlplane.scheduler.model;

import org.jspecify.annotations.NullMarked;
