/**
 * The disruption controller. It computes each PodDisruptionBudget's status from the selected pods and their
 * controllers. The API server checks that status before it evicts a pod.
 */
@NullMarked
package dev.highlander.controlplane.controllers.disruption;

import org.jspecify.annotations.NullMarked;
