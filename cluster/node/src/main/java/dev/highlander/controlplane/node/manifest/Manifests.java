package dev.highlander.controlplane.node.manifest;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the static pod directory: one pod per YAML or JSON file. Not thread-safe. */
public final class Manifests {
    private static final Logger log = LoggerFactory.getLogger(Manifests.class);

    private final KubernetesSerialization form = new KubernetesSerialization();
    private final Path folder;
    private final String node;
    /** Each file's last error, so that it is logged only once. */
    private Map<String, String> faults = new HashMap<>();

    /**
     * Creates the reader for a node.
     *
     * @param folder need not exist
     */
    public Manifests(Path folder, String node) {
        this.folder = folder;
        this.node = node;
    }

    /** Returns the pods by UID. Invalid files are logged and skipped, and dotfiles are ignored. */
    public Map<String, Pod> read() throws IOException {
        Map<String, Pod> pods = new TreeMap<>();
        Map<String, String> found = new HashMap<>();
        for (Path file : files()) {
            String name = String.valueOf(file.getFileName());
            try {
                String text = Files.readString(file, StandardCharsets.UTF_8);
                Pod pod = StaticPod.of(parse(text), name, text, node);
                pods.put(pod.getMetadata().getUid(), pod);
            } catch (NoSuchFileException _) {
                // The file was just deleted.
            } catch (IOException | IllegalArgumentException e) {
                found.put(name, String.valueOf(e.getMessage()));
            }
        }
        found.forEach((name, fault) -> {
            if (!fault.equals(faults.get(name))) {
                log.warn("ignoring the invalid static pod manifest {}: {}", folder.resolve(name), fault);
            }
        });
        faults = found;
        return pods;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                    .filter(Files::isRegularFile).sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    private Pod parse(String text) {
        Object described;
        try {
            described = form.unmarshal(text);
        } catch (RuntimeException e) {
            // Keep only the first line of the parser's message.
            throw new IllegalArgumentException(String.valueOf(e.getMessage()).lines().findFirst().orElse(""), e);
        }
        if (!(described instanceof Pod pod)) {
            throw new IllegalArgumentException("expected one object of kind Pod and apiVersion v1");
        }
        if (pod.getMetadata() == null || pod.getMetadata().getName() == null || pod.getSpec() == null) {
            throw new IllegalArgumentException("metadata.name and spec are needed");
        }
        return pod;
    }
}
