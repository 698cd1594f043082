/**
 * The rollout of Deployments and StatefulSets. Pure.
 */
@NullMarked
package dev.highlander.workloads.objects;

import org.jspecify.annotations.NullMarked;
