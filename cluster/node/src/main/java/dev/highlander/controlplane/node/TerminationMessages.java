package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.io.FileTree;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each run of a container the file at its {@code terminationMessagePath}, and puts what it wrote there into its final state. */
record TerminationMessages(ContainerRuntime runtime) {
    private static final Logger log = LoggerFactory.getLogger(TerminationMessages.class);
    /** No volume can have this name. */
    private static final String DIRECTORY = ".termination";
    private static final String DEFAULT_PATH = "/dev/termination-log";
    /** The kubelet's limits. */
    private static final int MAX_BYTES = 4096;
    private static final int MAX_POD_BYTES = 12 * 1024;
    private static final int MAX_LOG_BYTES = 2048;
    private static final int MAX_LOG_LINES = 80;

    /**
     * Creates the file for a run. A container without an image of its own gets the default path only if its command names it: a mount point
     * in {@code /dev} needs a private copy of that directory, which would slow down every start.
     */
    Optional<Mount> create(Container container, Attempt attempt) throws IOException {
        String path = container.getTerminationMessagePath();
        if (path == null || path.isEmpty()
                || (path.equals(DEFAULT_PATH) && !runtime.runsImages() && !namesDefaultPath(container))) {
            return Optional.empty();
        }
        Path file = file(attempt);
        Files.createDirectories(runtime.volumes(attempt.pod()).resolve(DIRECTORY));
        if (attempt.number() >= 2) {
            FileTree.delete(file(new Attempt(attempt.pod(), attempt.container(), attempt.number() - 2)));
        }
        if (!Files.exists(file)) {
            Files.createFile(file);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        }
        return Optional.of(new Mount("termination-message", file, Path.of("/").resolve(path).normalize().toString(),
                false));
    }

    /** Notes why the node stops a run, before the signal. The file keeps a later agent from reporting an exit with 0 as a success. */
    void noteStopCause(Attempt attempt, String cause, PodState work) {
        if (work.stopCauses.putIfAbsent(attempt, cause) != null) {
            return;
        }
        try {
            Files.createDirectories(runtime.volumes(attempt.pod()).resolve(DIRECTORY));
            Files.writeString(stopCauseFile(attempt), attempt.number() + " " + cause);
        } catch (IOException e) {
            log.warn("cannot save why container {} is stopped: {}", attempt, e.toString());
        }
    }

    /** The containers, with the message of each run that has ended. */
    Map<String, ContainerHistory> add(Pod pod, Map<String, ContainerHistory> containers, PodState work) {
        if (runtime.virtual()) {
            return containers;
        }
        List<Container> all = ClientReferences.containers(pod);
        Map<Attempt, String> before = Map.copyOf(work.terminationMessages);
        work.terminationMessages.clear();
        Map<String, ContainerHistory> result = new HashMap<>(containers);
        for (Container container : all) {
            int limit = Math.min(MAX_BYTES, MAX_POD_BYTES / all.size());
            result.computeIfPresent(container.getName(), (_, history) -> new ContainerHistory(
                    history.current() instanceof ContainerState.Exited exited
                            ? withMessage(exited, container, limit, before, work)
                            : history.current(),
                    history.previous().map(exited -> withMessage(exited, container, limit, before, work))));
        }
        return result;
    }

    private ContainerState.Exited withMessage(ContainerState.Exited exited, Container container, int limit,
            Map<Attempt, String> known, PodState work) {
        String written = known.containsKey(exited.attempt())
                ? known.get(exited.attempt())
                : Stream.of(stopCause(exited.attempt(), work), read(exited, container, limit))
                        .filter(text -> !text.isEmpty()).collect(Collectors.joining("; "));
        work.terminationMessages.put(exited.attempt(), written);
        String message = exited.message().isEmpty() || written.isEmpty()
                ? exited.message() + written
                : exited.message() + ": " + written;
        return new ContainerState.Exited(exited.attempt(), exited.streak(), exited.id(), exited.startedAt(),
                exited.finishedAt(), exited.exitCode(), exited.reason(), message);
    }

    private String stopCause(Attempt attempt, PodState work) {
        String noted = work.stopCauses.remove(attempt);
        if (noted != null) {
            return noted;
        }
        try {
            Path file = stopCauseFile(attempt);
            String saved = Files.exists(file) ? Files.readString(file) : "";
            String number = attempt.number() + " ";
            return saved.startsWith(number) ? saved.substring(number.length()) : "";
        } catch (IOException e) {
            log.warn("cannot read why container {} was stopped: {}", attempt, e.toString());
            return "";
        }
    }

    private String read(ContainerState.Exited exited, Container container, int limit) {
        try {
            String written = tail(file(exited.attempt()), limit);
            if (written.isEmpty() && exited.exitCode() != 0
                    && "FallbackToLogsOnError".equals(container.getTerminationMessagePolicy())) {
                return logTail(exited.attempt(), Math.min(limit, MAX_LOG_BYTES));
            }
            return written;
        } catch (IOException e) {
            log.warn("cannot read the termination message of {}: {}", exited.attempt(), e.toString());
            return "";
        }
    }

    private String logTail(Attempt attempt, int limit) throws IOException {
        Optional<InputStream> found = runtime.log(attempt, LogOptions.ALL.lastLines(MAX_LOG_LINES));
        if (found.isEmpty()) {
            return "";
        }
        try (InputStream lines = found.get()) {
            byte[] bytes = lines.readAllBytes();
            return new String(Arrays.copyOfRange(bytes, Math.max(0, bytes.length - limit), bytes.length),
                    StandardCharsets.UTF_8);
        }
    }

    private static String tail(Path file, int limit) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            byte[] bytes = new byte[(int) Math.min(open.length(), limit)];
            open.seek(open.length() - bytes.length);
            open.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private static boolean namesDefaultPath(Container container) {
        return Stream.of(container.getCommand(), container.getArgs()).flatMap(Stream::ofNullable).flatMap(List::stream)
                .anyMatch(word -> word.contains(DEFAULT_PATH));
    }

    /** Has the number of the container's last run that was stopped for a cause, and that cause. */
    private Path stopCauseFile(Attempt attempt) {
        return runtime.volumes(attempt.pod()).resolve(DIRECTORY).resolve(attempt.container() + ".stop-cause");
    }

    private Path file(Attempt attempt) {
        return runtime.volumes(attempt.pod()).resolve(DIRECTORY).resolve(attempt.container() + "." + attempt.number());
    }
}
