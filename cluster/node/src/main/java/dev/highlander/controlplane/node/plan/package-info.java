/**
 * The kubelet's decisions as pure functions. From a pod, its containers' states, probe results and the time, they
 * compute the containers to start and stop and the pod's status.
 */
@NullMarked
package dev.highlander.controlplane.node.plan;

import org.jspecify.annotations.NullMarked;
