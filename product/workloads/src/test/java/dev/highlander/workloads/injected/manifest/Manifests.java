package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.guard.pod.ImageConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs {@code inject} and {@code uninject} with a registry in which every image but {@code missing} starts {@code /start serve}, and {@code bare} has no entry point. */
public final class Manifests {
    static final String DIGEST = "sha256:" + "a".repeat(64);
    private static final InjectOptions.Agent AGENT = new InjectOptions.Agent("highlander:1",
            new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), List.of(),
            false);

    final List<String> warnings = new ArrayList<>();
    final List<String> lookups = new ArrayList<>();
    Set<String> only = Set.of();
    List<String> entrypoint = List.of();
    boolean keepReplicas;
    boolean prePull;

    public String inject(String text) {
        Manifest manifest = Manifest.read("chart.yaml", text);
        injector().inject(manifest);
        return manifest.text();
    }

    KustomizePatches patches(String text) {
        return injector().patches(Manifest.read("chart.yaml", text));
    }

    private Injector injector() {
        return new Injector(new InjectOptions(AGENT, Duration.ofSeconds(15), Optional.empty(), only, Optional.empty(),
                Optional.empty(), entrypoint, Optional.empty(), Optional.empty(), keepReplicas, true, prePull),
                this::read,
                warnings::add);
    }

    String uninject(String text) {
        Manifest manifest = Manifest.read("chart.yaml", text);
        Uninjector.uninject(manifest, only, warnings::add);
        return manifest.text();
    }

    /** A workload with one container, in YAML's flow style. */
    static String workload(String kind, String name, String spec, String container) {
        return """
                ---
                {apiVersion: apps/v1, kind: %1$s, metadata: {name: %2$s}, spec: {%3$s selector: {matchLabels: {app: %2$s}},
                  template: {metadata: {labels: {app: %2$s}}, spec: {containers: [{name: %2$s, image: 'registry.test/%2$s:1', %4$s}]}}}}
                """
                .formatted(kind, name, spec, container);
    }

    static List<ManifestObject> objects(String text) {
        return Manifest.read("result", text).objects();
    }

    static JsonNode object(String text, String kind) {
        return objects(text).stream().filter(object -> object.is(kind)).findFirst().orElseThrow().tree();
    }

    static List<String> guarded(String text) {
        return objects(text).stream().filter(object -> object.isGuarded() && !Standbys.isStandbyObject(object))
                .map(ManifestObject::name).toList();
    }

    static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }

    private ImageConfig read(String image, Optional<String> architecture) throws IOException {
        lookups.add(image + architecture.map(name -> " " + name).orElse(""));
        if (image.contains("missing")) {
            throw new IOException("it has no such image");
        }
        if (image.contains("bare")) {
            return new ImageConfig(DIGEST, List.of(), List.of("serve"), "");
        }
        return new ImageConfig(DIGEST, List.of("/start"), List.of("serve", "$(date)"), "SIGINT");
    }
}
