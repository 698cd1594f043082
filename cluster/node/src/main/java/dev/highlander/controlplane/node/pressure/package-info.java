/**
 * What a node does when memory or disk run out: pure. In come what is left and what each pod uses, out go the node's conditions, the pod to
 * evict, and why. The rules, numbers and words are a kubelet's (its package {@code eviction}, and "Node-pressure Eviction" in Kubernetes'
 * documentation).
 */
@NullMarked
package dev.highlander.controlplane.node.pressure;

import org.jspecify.annotations.NullMarked;
