/**
 * Label-based sharding for operators in any language: each object is labelled with its owning replica, and each replica
 * watches only its own label.
 *
 * <p>{@link dev.highlander.sharding.labels.LabelSharder} maintains the labels. {@code docs/shards/operators.md}
 * describes what replicas must do.
 */
@NullMarked
package dev.highlander.sharding.labels;

import org.jspecify.annotations.NullMarked;
