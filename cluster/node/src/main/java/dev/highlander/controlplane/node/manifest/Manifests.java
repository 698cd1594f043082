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

/** The folder whose files describe a node's static pods, one each, in YAML or JSON. Used by one thread at a time. */
public final class Manifests {
    private static final Logger log = LoggerFactory.getLogger(Manifests.class);

    private final KubernetesSerialization form = new KubernetesSerialization();
    private final Path folder;
    private final String node;
    /** What was wrong with a file when it was last read, by its name: told once. */
    private Map<String, String> faults = new HashMap<>();

    /**
     * Those of a node.
     *
     * @param folder need not exist
     */
    public Manifests(Path folder, String node) {
        this.folder = folder;
        this.node = node;
    }

    /** The pods, by uid. A file that describes none is passed over, and the log says why; so are files whose names begin with a dot. */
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
                // It has just gone.
            } catch (IOException | IllegalArgumentException e) {
                found.put(name, String.valueOf(e.getMessage()));
            }
        }
        found.forEach((name, fault) -> {
            if (!fault.equals(faults.get(name))) {
                log.warn("{} describes no static pod: {}", folder.resolve(name), fault);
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
            // The parser's own words, without the place in its classes.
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
