/**
 * The desired state, from the config file, custom resources and operator commands, and its rendering as Kubernetes objects.
 */
@NullMarked
package dev.highlander.workloads.pipeline.desired;

import org.jspecify.annotations.NullMarked;
