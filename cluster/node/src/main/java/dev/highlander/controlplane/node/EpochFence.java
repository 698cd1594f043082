package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.io.AtomicFile;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The node's fence: the highest epoch seen for each pod name, persisted before the pod starts.
 *
 * <p>A pod with a lower epoch comes from a deposed owner. It is rejected, so that such an owner's delayed writes cannot
 * start a pod alongside its successor's. Pods without an epoch are always admitted.
 */
final class EpochFence {
    /** The annotation that carries a pod's epoch: a whole number, at least 1. */
    public static final String ANNOTATION = "highlander.plexobject.io/epoch";

    /** The maximum number of names to keep, since generated names accumulate. The least recently written are pruned. */
    private static final int KEPT = 10_000;

    private final Path directory;

    public EpochFence(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    /** The epoch that a pod carries; 0 for none, empty when it is not a number. */
    static Optional<Long> of(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String text = annotations == null ? null : annotations.get(ANNOTATION);
        if (text == null) {
            return Optional.of(0L);
        }
        try {
            long epoch = Long.parseLong(text.strip());
            return epoch < 1 ? Optional.empty() : Optional.of(epoch);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /**
     * Checks a pod's epoch against the fence, and raises the fence if the epoch is higher.
     *
     * @return why the pod is rejected; empty if it is admitted
     */
    synchronized Optional<Refusal> admit(Pod pod) throws IOException {
        Optional<Long> carried = of(pod);
        NamespacedName name = NamespacedName.of(pod);
        if (carried.isEmpty()) {
            return Optional.of(new Refusal("InvalidEpoch", "annotation " + ANNOTATION + " of pod " + name
                    + " is not a whole number of at least 1"));
        }
        long epoch = carried.get();
        if (epoch == 0) {
            return Optional.empty();
        }
        long seen = read(file(name));
        if (epoch < seen) {
            return Optional.of(new Refusal("StaleEpoch", "pod " + name + " carries epoch " + epoch
                    + ", but this node has seen epoch " + seen + ": its owner has been replaced"));
        }
        if (epoch > seen) {
            write(file(name), epoch);
        }
        return Optional.empty();
    }

    private Path file(NamespacedName name) {
        // Neither part can hold an underscore.
        return directory.resolve(name.namespace() + "_" + name.name());
    }

    private static long read(Path file) throws IOException {
        try {
            return Long.parseLong(Files.readString(file, StandardCharsets.US_ASCII).strip());
        } catch (NoSuchFileException _) {
            return 0;
        } catch (NumberFormatException e) {
            throw new IOException(
                    "the epoch in " + file + " cannot be read; delete the file if no older owner can be alive", e);
        }
    }

    private void write(Path file, long epoch) throws IOException {
        // A pod's name may leave no room for a suffix.
        AtomicFile.writeSynced(file, (epoch + "\n").getBytes(StandardCharsets.US_ASCII), directory.resolve(".new"));
        AtomicFile.syncDirectory(directory);
    }

    /** Deletes the oldest entries beyond the limit. Called at startup. */
    synchronized void prune() throws IOException {
        List<Path> files = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(directory, "*_*")) {
            entries.forEach(files::add);
        }
        if (files.size() <= KEPT) {
            return;
        }
        Map<Path, FileTime> times = new java.util.HashMap<>();
        for (Path file : files) {
            times.put(file, Files.getLastModifiedTime(file));
        }
        files.sort(Comparator.comparing(file -> times.getOrDefault(file, FileTime.fromMillis(0))));
        for (Path file : files.subList(0, files.size() - KEPT)) {
            Files.deleteIfExists(file);
        }
    }
}
