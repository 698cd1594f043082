package dev.highlander.controlplane.node.runtime;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.controlplane.node.files.MemoryDirectory;
import dev.highlander.io.AtomicFile;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A runtime's pod directories, each with the pod's record in {@code pod.json} and its volumes. */
public final class PodFolders {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DELETING_PREFIX = ".doomed-";

    private final Path pods;

    /** Keeps the pod directories under {@code root}, creating it if necessary. */
    public PodFolders(Path root) throws IOException {
        this.pods = Files.createDirectories(root.toAbsolutePath().normalize().resolve("pods"));
    }

    /** The form of {@code pod.json}; times in milliseconds. */
    private record Stored(String namespace, String name, long epoch, long grace, long startTime) {}

    /** The parent of all pod directories. */
    public Path pods() {
        return pods;
    }

    /** A pod's folder. */
    public Path pod(PodUid uid) {
        return pods.resolve(uid.value());
    }

    /** Where a pod's volumes are. */
    public Path volumes(PodUid uid) {
        return pod(uid).resolve("volumes");
    }

    /** All pods that have a folder. */
    public List<PodUid> list() throws IOException {
        return names(pods).stream().filter(name -> !name.startsWith(".")).map(PodUid::new).sorted().toList();
    }

    /** Reads a pod's record, if it exists. */
    public Optional<PodRecord> record(PodUid uid) throws IOException {
        try {
            Stored stored = JSON.readValue(Files.readAllBytes(pod(uid).resolve("pod.json")), Stored.class);
            return Optional.of(new PodRecord(uid, stored.namespace(), stored.name(), stored.epoch(),
                    Duration.ofMillis(stored.grace()), Instant.ofEpochMilli(stored.startTime())));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /**
     * Stores a pod's record unless one exists. The write is atomic, even across a power failure.
     *
     * @return the stored record
     */
    public PodRecord open(PodRecord pod) throws IOException {
        Optional<PodRecord> known = record(pod.uid());
        if (known.isPresent()) {
            return known.get();
        }
        Files.createDirectories(pod(pod.uid()));
        byte[] bytes = JSON
                .writeValueAsBytes(new Stored(pod.namespace(), pod.name(), pod.epoch(), pod.grace().toMillis(),
                        pod.startTime().toEpochMilli()));
        AtomicFile.writeSynced(pod(pod.uid()).resolve("pod.json"), bytes);
        return pod;
    }

    /**
     * Deletes a pod's directory. It is first renamed atomically, so that late writers cannot add files during the
     * deletion.
     */
    public void delete(PodUid uid) throws IOException {
        MemoryDirectory.delete(volumes(uid));
        Path doomed = pods.resolve(DELETING_PREFIX + uid.value());
        FileTree.delete(doomed);
        if (Files.exists(pod(uid))) {
            Files.move(pod(uid), doomed, StandardCopyOption.ATOMIC_MOVE);
        }
        FileTree.delete(doomed);
    }

    /** Completes deletions that an earlier process began. */
    public void deleteDoomed() throws IOException {
        for (String name : names(pods)) {
            if (name.startsWith(DELETING_PREFIX)) {
                FileTree.delete(pods.resolve(name));
            }
        }
    }

    /** Lists a directory's entries; empty if it does not exist. */
    public static List<String> names(Path directory) throws IOException {
        return FileTree.names(directory);
    }
}
