/**
 * Tells for each volume of a pod whether a write of a lost node can land after another node has mounted it. The pure
 * {@code VolumeClassifier} decides. No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.guard.storage;

import org.jspecify.annotations.NullMarked;
