/**
 * The node agent, Highlander's kubelet. {@link dev.highlander.controlplane.node.NodeAgent} runs one node's pods in a
 * {@link dev.highlander.controlplane.node.runtime.ContainerRuntime} and reports their status.
 * {@link dev.highlander.controlplane.node.PodLogs} and {@link dev.highlander.controlplane.node.PodStreams} serve logs,
 * exec, attach and port forwarding.
 */
@NullMarked
package dev.highlander.controlplane.node;

import org.jspecify.annotations.NullMarked;
