/**
 * The HorizontalPodAutoscaler controller. It reads pod usage from {@code metrics.k8s.io}, and updates the target's
 * scale subresource and the autoscaler's status. The algorithm and messages are Kubernetes'.
 */
@NullMarked
package dev.highlander.controlplane.controllers.autoscale;

import org.jspecify.annotations.NullMarked;
