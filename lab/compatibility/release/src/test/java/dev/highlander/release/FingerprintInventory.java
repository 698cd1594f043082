package dev.highlander.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.document.Problems;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.pipeline.render.Renderer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Lists the fingerprints of rendered workloads. A controller replaces the pods of an object whose fingerprint differs from its own rendering. */
final class FingerprintInventory {
    private FingerprintInventory() {}

    static Inventory take() throws IOException, InvalidConfigException {
        String text;
        try (InputStream file = Objects
                .requireNonNull(FingerprintInventory.class.getResourceAsStream("fingerprints.yaml"))) {
            text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        Inventory inventory = new Inventory();
        JsonNode lists = Inventory.yaml(text).path("workloads");
        for (Workload workload : ConfigReader
                .read("fingerprints.yaml", text, new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                .config().workloads()) {
            add(inventory, "file", workload);
            for (JsonNode entry : lists.path(workload.key().kind().configList())) {
                if (entry.path("name").asText().equals(workload.key().name())) {
                    ObjectNode spec = entry.deepCopy();
                    spec.remove("name");
                    Problems problems = new Problems();
                    add(inventory, "resource", WorkloadReader.fromResource(workload.key(), "uid", 1, spec, problems)
                            .orElseThrow(() -> new IllegalStateException(workload.key() + ": " + problems.list())));
                }
            }
        }
        return inventory;
    }

    private static void add(Inventory inventory, String origin, Workload workload) {
        for (Rendered rendered : Renderer.desired(workload, new RenderIdentity("controller", "east", "team"))) {
            inventory.add(origin + " " + rendered.object().getKind() + " " + rendered.object().getMetadata().getName())
                    .put("fingerprint", rendered.fingerprint());
        }
    }
}
