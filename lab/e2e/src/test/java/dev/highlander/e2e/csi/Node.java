package dev.highlander.e2e.csi;

import dev.highlander.e2e.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A node of {@code scripts/kubernetes up --nodes}. Its mounts are in the mount namespace of its containerd, and end with it. */
record Node(Path cluster, String name) {
    Path kubeletFolder() {
        return cluster.resolve(name).resolve("kubelet");
    }

    /** The mount points of these devices, oldest first. A node that is down has none. */
    List<String> mountPoints(List<String> devices) {
        if (!Files.exists(pidFile())) {
            return List.of();
        }
        return read(Path.of("/proc", pid(), "mounts")).lines().map(line -> line.split(" ", -1))
                .filter(words -> devices.contains(words[0])).map(words -> words[1]).toList();
    }

    /** Runs a shell script among the node's mounts. */
    Command shell(String script, String... arguments) {
        return Command.run("", Stream.concat(
                Stream.of("nsenter", "--mount", "--target", pid(), "sh", "-ec", script, "sh"), Stream.of(arguments))
                .toList());
    }

    void unplug(String mountPoint) {
        Command.run("", List.of("scripts/kubernetes", "unplug", cluster.toString(), name, mountPoint)).succeeded();
    }

    /** The command names of all processes whose working directory is on the file system of this mount. */
    List<String> processesIn(String mountPoint) {
        // Processes end during the search, so stat and cat may fail.
        return shell(
                """
                        device=$(mountpoint -d "$1")
                        stat -L -c '%Hd:%Ld %n' /proc/[0-9]*/cwd 2>/dev/null | sed -n "s|^$device \\(.*\\)cwd|\\1comm|p" | xargs -r cat 2>/dev/null || true
                        """,
                mountPoint).succeeded().lines().toList();
    }

    private Path pidFile() {
        return cluster.resolve(name).resolve("containerd.pid");
    }

    private String pid() {
        return read(pidFile()).strip();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
