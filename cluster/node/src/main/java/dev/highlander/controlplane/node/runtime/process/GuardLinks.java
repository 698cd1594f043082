package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Mount;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the guard work on a machine that allows no private mounts.
 *
 * <p>The guard expects its volumes below {@code /.highlander}. Here each attempt gets a directory of symbolic links instead, and the paths in its
 * command, probes and hooks are changed to that directory. The agent and the installer find it in {@link #VARIABLE}.
 */
final class GuardLinks {
    static final String VARIABLE = "GUARD_ROOT";

    private static final String MOUNT_ROOT = "/.highlander/";
    private static final String TOOLS = "bin";
    private static final String GRANT = "agent";
    private static final String STATUS = "gate";
    private static final List<String> RUN_GATE = List.of(MOUNT_ROOT + TOOLS + "/highlander-gate", "run");

    private final Path root;

    GuardLinks(Path attemptDirectory) {
        this.root = attemptDirectory.resolve("guard");
    }

    static boolean areNeeded(Isolation isolation, List<Mount> mounts) {
        return !isolation.mounts() && mounts.stream().anyMatch(GuardLinks::belongsToGuard);
    }

    Path root() {
        return root;
    }

    boolean exist() {
        return Files.isDirectory(root);
    }

    /** {@code ofAgent} is the isolation of the agent's container, which must find the same status file. */
    void create(List<Mount> mounts, Isolation ofAgent) throws IOException {
        Files.createDirectory(root);
        for (Mount mount : mounts) {
            if (belongsToGuard(mount)) {
                String name = mount.target().substring(MOUNT_ROOT.length());
                link(root.resolve(name),
                        name.equals(STATUS) ? createStatusDirectory(mount, mounts, ofAgent) : mount.source());
            }
        }
    }

    /** Returns the command with the guard's paths replaced. */
    List<String> relocate(List<String> command) {
        List<String> words = new ArrayList<>();
        for (String word : command) {
            words.add(word.startsWith(MOUNT_ROOT) ? root + "/" + word.substring(MOUNT_ROOT.length()) : word);
        }
        if (command.size() > RUN_GATE.size() && command.subList(0, RUN_GATE.size()).equals(RUN_GATE)) {
            // These replace the gate's built-in paths. The command's own options follow, and so take precedence.
            words.addAll(RUN_GATE.size(), List.of("--grant", root.resolve(GRANT, "grant").toString(), "--status",
                    root.resolve(STATUS, "status").toString()));
        }
        return words;
    }

    private static boolean belongsToGuard(Mount mount) {
        return mount.target().startsWith(MOUNT_ROOT)
                && mount.target().substring(MOUNT_ROOT.length()).matches("[a-z-]+");
    }

    /**
     * From its status directory, the gate opens {@code ../bin} and {@code ../agent}, which the kernel resolves beside a link's target. Beside the
     * volume, those names may belong to other volumes. So the status directory lies one level down in its volume, with the two links next to it.
     * An agent with mounts reads the volume itself. Its gate is then that of a host program, whose pod has no other volumes.
     */
    private static Path createStatusDirectory(Mount status, List<Mount> mounts, Isolation ofAgent) throws IOException {
        Path source = status.source();
        boolean isSubPath = !source.endsWith(status.volume());
        Path nested = isSubPath ? source.resolveSibling(STATUS).resolve(source.getFileName()) : source.resolve(STATUS);
        Path directory = ofAgent.mounts() ? source : Files.createDirectories(nested);
        for (Mount mount : mounts) {
            for (String name : List.of(TOOLS, GRANT)) {
                if (mount.target().equals(MOUNT_ROOT + name)) {
                    link(directory.resolveSibling(name), mount.source());
                }
            }
        }
        return directory;
    }

    private static void link(Path link, Path target) throws IOException {
        try {
            Files.createSymbolicLink(link, target);
        } catch (FileAlreadyExistsException e) {
            // Another container of the pod, or an earlier attempt, has created the same link.
            if (!Files.isSymbolicLink(link)) {
                throw e;
            }
        }
    }
}
