/**
 * The guard's leader, agents and witnesses in a model of Kubernetes. A seed gives a {@code Shape} and its {@code Fault}s, a {@code Cluster} runs them in
 * virtual time, and the {@code Checker} judges what happens.
 */
@NullMarked
package dev.highlander.workloads.simulation;

import org.jspecify.annotations.NullMarked;
