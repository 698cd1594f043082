package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host's empty directory on which containers get their service account token. Without it {@link MountPlanner} gives nearly every
 * container a private copy of {@code /run}, where lock files exclude nobody. It is never removed, because that would unmount the tokens.
 */
final class TokenMountPoint {
    static final Path PATH = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Logger log = LoggerFactory.getLogger(TokenMountPoint.class);

    private final Path path;
    /** Guarded by this. */
    private boolean warned;

    TokenMountPoint(Path path) {
        this.path = path;
    }

    /** Creates the directory if one of the mounts needs it; warns once if that is not possible. */
    synchronized void createFor(List<Mount> mounts) {
        if (mounts.stream().noneMatch(mount -> path.equals(Path.of(mount.target())))) {
            return;
        }
        try {
            create(path);
        } catch (IOException e) {
            if (!warned) {
                warned = true;
                log.warn(
                        "pods with a service account token do not share new locks and sockets in /run, because its mount point"
                                + " cannot be created ({}); set automountServiceAccountToken: false, or run: sudo mkdir -p {}",
                        e.getMessage(), path);
            }
        }
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            // Whatever our umask is: containers may run as other users.
            Files.setPosixFilePermissions(Files.createDirectories(directory),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
