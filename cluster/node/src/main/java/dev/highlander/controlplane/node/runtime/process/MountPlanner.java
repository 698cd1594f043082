package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.process.MountPlan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans how to mount volumes without privileges and without changing the host.
 *
 * <p>A mount needs a mount point. If the host has none, has one of the wrong type, or has an inaccessible directory on
 * the path, the last usable directory is mirrored and the mount point is created in the mirror. An overlay would not
 * do: the kernel rejects it in a user namespace if the directory has submounts, and otherwise it hides those and
 * disconnects sockets.
 *
 * <p>A mount over {@code /} does not affect a running process, so a mirror of {@code /} becomes a new root. A new root
 * is also built when a mount would hide or change a volume's source.
 */
final class MountPlanner {
    private static final Path ROOT = Path.of("/");
    /** The kernel's limit for one lookup. */
    private static final int MAX_LINKS = 40;

    private final Path state;
    private final List<Step> steps = new ArrayList<>();
    private final List<Step.Bind> bound = new ArrayList<>();
    private final Set<Path> mirrored = new HashSet<>();
    private final Set<Path> hidden = new HashSet<>();
    private final Set<Path> visited = new HashSet<>();

    private MountPlanner(Path state) throws IOException {
        this.state = resolve(state.toAbsolutePath());
    }

    /**
     * Plans against the current state of the host's file system.
     *
     * @param state the directory with the node's pods and their volumes
     */
    static MountPlan plan(List<Mount> mounts, Path state) throws IOException {
        MountPlanner planner = new MountPlanner(state);
        List<Mount> remaining = new ArrayList<>();
        for (Mount mount : mounts) {
            remaining.add(new Mount(mount.volume(), planner.resolve(mount.source().toAbsolutePath()),
                    ROOT.resolve(mount.target()).normalize().toString(), mount.readOnly()));
        }
        while (!remaining.isEmpty()) {
            planner.add(remaining.remove(planner.outermost(remaining)));
        }
        return new MountPlan(planner.needsNewRoot(), List.copyOf(planner.steps), Set.copyOf(planner.visited));
    }

    /** The index of a mount that lies in none of the others, neither as written nor after following links. */
    private int outermost(List<Mount> mounts) throws IOException {
        int best = 0;
        int leastDepth = Integer.MAX_VALUE;
        for (int i = 0; i < mounts.size(); i++) {
            Path written = Path.of(mounts.get(i).target());
            boolean nested = mounts.stream().map(other -> Path.of(other.target()))
                    .anyMatch(other -> written.startsWith(other) && !written.equals(other));
            int depth = resolve(written).getNameCount();
            if (!nested && depth < leastDepth) {
                best = i;
                leastDepth = depth;
            }
        }
        return best;
    }

    private void add(Mount mount) throws IOException {
        Path target = resolve(Path.of(mount.target()));
        boolean directory = Files.isDirectory(mount.source());
        Path reached = ROOT;
        for (int i = 0; i < target.getNameCount(); i++) {
            Path next = reached.resolve(target.getName(i));
            if (!isUsable(next, next.equals(target), directory)) {
                createPoint(reached, next, target, directory);
                break;
            }
            reached = next;
        }
        Step.Bind bind = new Step.Bind(mount.source(), target, mount.readOnly());
        steps.add(bind);
        bound.add(bind);
        // What was changed at or below the target is covered now.
        mirrored.removeIf(path -> path.startsWith(target) && !path.equals(ROOT));
        hidden.removeIf(path -> path.startsWith(target));
    }

    private boolean isUsable(Path path, boolean last, boolean directory) {
        Path file = hostPath(path);
        if (hidden.contains(path) || !Files.exists(file)) {
            return false;
        }
        return last ? Files.isDirectory(file) == directory : Files.isDirectory(file) && Files.isExecutable(file);
    }

    /** Creates {@code target}, of whose path {@code parent} is usable and its entry {@code unusable} is not. */
    private void createPoint(Path parent, Path unusable, Path target, boolean directory) {
        boolean occupied = Files.exists(hostPath(unusable), LinkOption.NOFOLLOW_LINKS);
        // As with a kubelet, a read-only config map or secret can have mounts inside. A read-only hostPath is left untouched.
        boolean writableVolume = volumeOf(parent)
                .filter(volume -> !volume.readOnly() || volume.source().startsWith(state)).isPresent()
                && Files.isWritable(hostPath(parent));
        if (writableVolume && !occupied && !mirrored.contains(parent)) {
            steps.add(new Step.PointInVolume(hostPath(target), directory));
            return;
        }
        if (mirrored.add(parent) && !parent.equals(ROOT)) {
            steps.add(new Step.Mirror(parent));
        }
        if (occupied && hidden.add(unusable)) {
            steps.add(new Step.Hide(unusable));
        }
        steps.add(new Step.Point(target, directory));
    }

    /** Follows symbolic links as the container would after the mounts so far. What does not exist stays as written. */
    private Path resolve(Path path) throws IOException {
        Deque<Path> names = new ArrayDeque<>();
        path.forEach(names::add);
        Path resolved = ROOT;
        int links = 0;
        while (!names.isEmpty()) {
            Path next = resolved.resolve(names.removeFirst()).normalize();
            visited.add(next);
            if (Files.isSymbolicLink(hostPath(next))) {
                if (++links > MAX_LINKS) {
                    throw new IOException("cannot mount " + path + ": too many levels of symbolic links at " + next);
                }
                Path link = Files.readSymbolicLink(hostPath(next));
                for (int i = link.getNameCount() - 1; i >= 0; i--) {
                    names.addFirst(link.getName(i));
                }
                resolved = link.isAbsolute() ? ROOT : resolved;
            } else {
                resolved = next;
            }
        }
        return resolved;
    }

    private Path hostPath(Path path) {
        return volumeOf(path).map(volume -> volume.source().resolve(volume.path().relativize(path))).orElse(path);
    }

    private Optional<Step.Bind> volumeOf(Path path) {
        return bound.reversed().stream().filter(volume -> path.startsWith(volume.path())).findFirst();
    }

    private boolean needsNewRoot() {
        return mirrored.contains(ROOT) || bound.stream().map(Step.Bind::path)
                .anyMatch(target -> state.startsWith(target) || bound.stream().map(Step.Bind::source)
                        .anyMatch(source -> source.startsWith(target) || target.startsWith(source)));
    }
}
