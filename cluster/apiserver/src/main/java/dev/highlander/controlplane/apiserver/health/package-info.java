/** Liveness and readiness checks, with Kubernetes' output format, and the ComponentStatus API. */
@NullMarked
package dev.highlander.controlplane.apiserver.health;

import org.jspecify.annotations.NullMarked;
