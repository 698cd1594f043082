/**
 * Node-pressure eviction as pure functions: the Node conditions, the pod to evict, and the reason. Rules, defaults and
 * messages follow the kubelet's {@code eviction} package and "Node-pressure Eviction" in Kubernetes' documentation.
 */
@NullMarked
package dev.highlander.controlplane.node.pressure;

import org.jspecify.annotations.NullMarked;
