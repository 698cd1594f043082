/**
 * The rollout of Deployments and StatefulSets, and deprecated adapters to the planner in {@code internal.plan}. Pure.
 */
@NullMarked
package dev.highlander.workloads.objects;

import org.jspecify.annotations.NullMarked;
