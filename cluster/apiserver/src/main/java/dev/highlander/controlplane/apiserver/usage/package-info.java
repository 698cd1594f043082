/**
 * {@code metrics.k8s.io}: what nodes and pods use, for {@code kubectl top} and for autoscalers.
 *
 * <p>In: counters that the nodes tell when they are asked. Out: rates between two looks. Nothing is asked while nobody wants to know.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.usage;

import org.jspecify.annotations.NullMarked;
