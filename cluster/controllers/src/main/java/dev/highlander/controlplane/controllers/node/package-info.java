/**
 * The node lifecycle and taint eviction controllers: a node without heartbeats is marked Unknown and tainted, and its
 * pods are eventually evicted.
 *
 * <p>Heartbeats are the Node's status and its Lease in {@code kube-node-lease}. Their age is measured on the local
 * clock from when a change was observed, so a node's own clock does not matter.
 */
@NullMarked
package dev.highlander.controlplane.controllers.node;

import org.jspecify.annotations.NullMarked;
