package dev.highlander.controlplane.apiserver.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The API groups of aggregated API servers, for inclusion in discovery.
 *
 * @param revision changes whenever the contents do
 * @param versions the group versions, in discovery order
 */
public record RemoteGroups(long revision, List<Version> versions) {
    /** No aggregated APIs. */
    public static final RemoteGroups NONE = new RemoteGroups(0, List.of());

    public RemoteGroups {
        versions = List.copyOf(versions);
    }

    /**
     * One aggregated group version.
     *
     * @param group the group
     * @param version the version
     * @param resources the last {@code APIResourceList} fetched, or null if there is none
     * @param current false if the list is stale because the last fetch failed
     */
    public record Version(String group, String version, @Nullable JsonNode resources, boolean current) {}

    private Map<String, List<Version>> byGroup() {
        Map<String, List<Version>> groups = new LinkedHashMap<>();
        versions.forEach(one -> groups.computeIfAbsent(one.group, _ -> new ArrayList<>()).add(one));
        return groups;
    }

    /** Whether an aggregated API server serves the group. */
    boolean has(String group) {
        return versions.stream().anyMatch(version -> version.group.equals(group));
    }

    /** Builds the {@code APIGroup} for a group with no local versions. */
    ObjectNode group(String name) {
        ObjectNode group = Json.object().put("kind", "APIGroup").put("apiVersion", "v1").put("name", name);
        addVersions(group, byGroup().getOrDefault(name, List.of()));
        return group;
    }

    /**
     * Adds the aggregated APIs in place to an {@code APIGroupList}, {@code APIGroup} or {@code APIGroupDiscoveryList}.
     */
    ObjectNode addTo(ObjectNode document) {
        switch (document.path("kind").asText()) {
            case "APIGroupList" -> byGroup().forEach((name, others) -> {
                ObjectNode known = find(document.path("groups"), "/name", name);
                addVersions(known == null ? document.withArray("/groups").addObject().put("name", name) : known,
                        others);
            });
            case "APIGroup" ->
                addVersions(document, byGroup().getOrDefault(document.path("name").asText(), List.of()));
            case "APIGroupDiscoveryList" -> byGroup().forEach((name, others) -> addAggregated(document, name, others));
            default -> {
                // the other documents are about this server alone
            }
        }
        return document;
    }

    private static void addAggregated(ObjectNode document, String name, List<Version> others) {
        ObjectNode item = find(document.path("items"), "/metadata/name", name);
        if (item == null) {
            item = document.withArray("/items").addObject();
            item.putObject("metadata").put("name", name);
        }
        ArrayNode all = item.withArray("/versions");
        others.forEach(other -> all.add(AggregatedDiscovery.version(other)));
    }

    private static @Nullable ObjectNode find(JsonNode list, String pointer, String name) {
        for (JsonNode item : list) {
            if (item.at(pointer).asText().equals(name)) {
                return (ObjectNode) item;
            }
        }
        return null;
    }

    private static void addVersions(ObjectNode group, List<Version> others) {
        ArrayNode all = group.withArray("/versions");
        for (Version other : others) {
            ObjectNode version = Json.object().put("groupVersion", other.group + "/" + other.version).put("version",
                    other.version);
            all.add(version);
            if (!group.has("preferredVersion")) {
                group.set("preferredVersion", version.deepCopy());
            }
        }
    }
}
