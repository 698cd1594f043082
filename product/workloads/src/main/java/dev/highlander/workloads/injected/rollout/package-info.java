/**
 * Rollbacks of injected objects to an unguarded revision, where the manifest alone is not enough. The ownership of probes
 * is repaired so that the guard can be applied again. No API.
 */
@NullMarked
package dev.highlander.workloads.injected.rollout;

import org.jspecify.annotations.NullMarked;
