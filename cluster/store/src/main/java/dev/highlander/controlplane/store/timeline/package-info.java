/**
 * The store's read path, shared by all backends: current and historical views, watches and compaction.
 *
 * <p>A sequencer publishes durable events in revision order, each batch with its resulting {@link
 * dev.highlander.controlplane.store.timeline.Root}. History is bounded by age, count and size.
 */
@NullMarked
package dev.highlander.controlplane.store.timeline;

import org.jspecify.annotations.NullMarked;
