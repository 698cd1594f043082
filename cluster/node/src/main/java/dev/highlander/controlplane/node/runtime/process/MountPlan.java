package dev.highlander.controlplane.node.runtime.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The steps that make volumes appear at their paths in a private mount namespace; {@link MountPlanner} chooses them.
 *
 * @param mirrorRoot whether the steps build a new root for the container, which begins as a mirror of {@code /}
 * @param steps      what to do, in order
 * @param known      paths that must stay reachable when a directory that cannot be listed is mirrored
 */
record MountPlan(boolean mirrorRoot, List<Step> steps, Set<Path> known) {
    /** One step. Paths are the container's and contain no symbolic link, unless stated otherwise. */
    sealed interface Step {
        /** Cover a directory by a tmpfs that shows the same entries and accepts new ones. */
        record Mirror(Path path) implements Step {}

        /** Take an entry out of a mirror. */
        record Hide(Path path) implements Step {}

        /** Create a mount point in a mirror, with its missing parents. */
        record Point(Path path, boolean directory) implements Step {}

        /** Create a mount point in another volume, by its host path, because the container's view may be read-only. */
        record PointInVolume(Path hostPath, boolean directory) implements Step {}

        /** Bind-mount a host path. */
        record Bind(Path source, Path path, boolean readOnly) implements Step {}
    }

    /** Where the volumes are mounted. */
    List<Path> targets() {
        return steps.stream().filter(Step.Bind.class::isInstance).map(step -> ((Step.Bind) step).path()).toList();
    }
}
