/**
 * The resource metrics API ({@code metrics.k8s.io}), for {@code kubectl top} and autoscalers. Nodes are sampled only on
 * demand, and CPU usage is the rate between two samples.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.usage;

import org.jspecify.annotations.NullMarked;
