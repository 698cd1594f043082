/**
 * Rollbacks of injected objects to an unguarded revision, where the manifest alone is not enough. A barrier makes those of manifests from versions 0.2.0
 * and 0.3.0 safe, and the ownership of probes is repaired so that the guard can be applied again. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard.rollout;

import org.jspecify.annotations.NullMarked;
