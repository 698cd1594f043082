package dev.highlander.controlplane.node.runtime.process;

import static dev.highlander.host.ShellWords.quote;

import dev.highlander.controlplane.node.runtime.process.MountPlan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Hides a host directory from containers: the cluster's data, with its keys and other pods' volumes. A tmpfs covers it
 * and exposes only what the container needs. This prevents accidents, but a root container can unmount the cover.
 *
 * @param path the directory's real path
 * @param shared the paths within it that every container sees
 */
record HiddenDirectory(Path path, List<Path> shared) {
    /**
     * Shell commands to run before a container's mounts, in its attempt's directory, which has the empty directory {@code cover}. They call {@code fail MESSAGE}.
     * None for a container that asks for this very directory as a volume.
     */
    String script(Path attempt, MountPlan mounts) throws IOException {
        Path own = attempt.getParent() == null
                ? attempt
                : attempt.getParent().toRealPath().resolve(attempt.getFileName());
        Set<Path> shown = new TreeSet<>(List.of(own));
        for (Path common : shared) {
            if (Files.exists(common)) {
                shown.add(common.toRealPath());
            }
        }
        Set<Path> points = new TreeSet<>();
        for (Step step : mounts.steps()) {
            if (step instanceof Step.Bind(Path source, Path target, boolean _)) {
                shown.add(source);
                points.add(existingPart(target));
            }
        }
        if (shown.contains(path)) {
            return "";
        }
        shown.removeIf(one -> !one.startsWith(path));
        points.removeIf(one -> !one.startsWith(path) || shown.stream().anyMatch(one::startsWith));
        points.addAll(shown);
        StringBuilder directories = new StringBuilder();
        StringBuilder files = new StringBuilder();
        for (Path point : points) {
            boolean directory = point.equals(own) || Files.isDirectory(point);
            directories.append(' ').append(inCover(directory ? point : point.resolve("..").normalize()));
            files.append(directory ? "" : " && : >" + inCover(point));
        }
        StringBuilder script = new StringBuilder("umask 022\nmount -n -t tmpfs -o mode=755 tmpfs cover && mkdir -p")
                .append(directories).append(files);
        for (Path one : shown) {
            // The attempt's directory holds the cover itself.
            script.append(" && mount -n ").append(own.startsWith(one) ? "--bind " : "--rbind ")
                    .append(quote(one.toString())).append(' ').append(inCover(one));
        }
        return script.append(" && mount -n --move cover ").append(quote(path.toString())).append(" || fail ")
                .append(quote("cannot hide " + path)).append('\n').toString();
    }

    private String inCover(Path inside) {
        return quote("cover/" + path.relativize(inside));
    }

    /** The mount plan relies on what exists of a target's path. */
    private static Path existingPart(Path target) {
        Path parent = target.getParent();
        return parent == null || Files.exists(target) ? target : existingPart(parent);
    }
}
