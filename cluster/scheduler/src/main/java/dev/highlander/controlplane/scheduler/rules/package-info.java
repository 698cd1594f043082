/**
 * The scheduler's filter and score plugins, one per class, with kube-scheduler's behaviour and weights.
 *
 * <p>A plugin is stateless. It reads a pod and the {@link dev.highlander.controlplane.scheduler.model.Cluster}, and
 * returns rejection reasons or scores.
 */
@NullMarked
package dev.highlander.controlplane.scheduler.rules;

import org.jspecify.annotations.NullMarked;
