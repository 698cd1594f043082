/**
 * Horizontal pod autoscalers: as many replicas as keep what pods use near its target.
 *
 * <p>In: autoscalers, the pods of their targets, and what {@code metrics.k8s.io} says these use. Out: another number in the target's scale, and
 * the autoscaler's status. Numbers and words are those of Kubernetes' own controller.
 */
@NullMarked
package dev.highlander.controlplane.controllers.autoscale;

import org.jspecify.annotations.NullMarked;
