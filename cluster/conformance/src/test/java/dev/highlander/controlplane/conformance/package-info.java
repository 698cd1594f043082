/**
 * Compares the whole control plane with Kubernetes 1.32, using an in-process cluster with simulated nodes. Tests either
 * replay recordings or mirror the Kubernetes conformance test of the same name.
 */
@NullMarked
package dev.highlander.controlplane.conformance;

import org.jspecify.annotations.NullMarked;
