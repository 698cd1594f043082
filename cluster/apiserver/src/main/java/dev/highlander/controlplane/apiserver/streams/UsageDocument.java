package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Usage;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The JSON format in which a node reports resource usage to an API server. */
final class UsageDocument {
    private UsageDocument() {}

    static ObjectNode of(List<Usage> all) {
        ObjectNode document = Json.object();
        ArrayNode containers = document.putArray("usage");
        for (Usage usage : all) {
            containers.addObject().put("namespace", usage.container().namespace()).put("pod", usage.container().pod())
                    .put("container", usage.container().container()).put("at", usage.at().toString())
                    .put("cpuNanos", usage.cpuNanos()).put("memoryBytes", usage.memoryBytes());
        }
        return document;
    }

    static List<Usage> read(byte[] document) throws IOException {
        List<Usage> all = new ArrayList<>();
        try {
            for (JsonNode usage : Json.mapper().readTree(document).path("usage")) {
                all.add(new Usage(
                        new Target(usage.path("namespace").asText(), usage.path("pod").asText(),
                                usage.path("container").asText()),
                        Instant.parse(usage.path("at").asText()), usage.path("cpuNanos").asLong(),
                        usage.path("memoryBytes").asLong()));
            }
            return all;
        } catch (DateTimeException e) {
            throw new IOException("the node's usage has no timestamp", e);
        }
    }
}
