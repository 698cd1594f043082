/**
 * The store's write path. It orders concurrent changes, assigns revisions, persists the events and publishes them to a
 * {@link dev.highlander.controlplane.store.timeline.Timeline}.
 *
 * <p>A storage backend implements either {@link dev.highlander.controlplane.store.sequence.Sequencer} or just {@link
 * dev.highlander.controlplane.store.sequence.Log}.
 */
@NullMarked
package dev.highlander.controlplane.store.sequence;

import org.jspecify.annotations.NullMarked;
