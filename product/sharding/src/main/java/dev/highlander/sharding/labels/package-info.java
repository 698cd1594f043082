/**
 * Operators in any language: objects carry the name of the replica that is to look after them as a label, and each replica watches only its own.
 *
 * <p>{@link dev.highlander.sharding.labels.LabelSharder} sees to the labels, by what {@link dev.highlander.sharding.labels.Labelling} decides for an object and
 * {@link dev.highlander.sharding.labels.Presence} for a replica. What replicas do for their part stands in {@code docs/shards/operators.md}.
 */
@NullMarked
package dev.highlander.sharding.labels;

import org.jspecify.annotations.NullMarked;
