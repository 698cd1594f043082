/**
 * Response encoding: JSON or YAML; objects, PartialObjectMetadata or Tables; single objects, lists or watch events.
 *
 * <p>Stored bytes are sent unparsed wherever possible, so that a large list need not be copied in memory.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.present;

import org.jspecify.annotations.NullMarked;
