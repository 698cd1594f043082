/**
 * Tells for each volume of a pod whether a write of a lost node can land after another node has mounted it. The pure
 * {@code VolumeClassifier} decides.
 */
@NullMarked
package dev.highlander.workloads.guard.storage;

import org.jspecify.annotations.NullMarked;
