package dev.highlander.controlplane.apiserver.discovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.io.Hashes;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves discovery documents by path, and caches them until the registry or the aggregated APIs change. */
public final class Discovery {
    private final Supplier<RemoteGroups> others;
    private volatile Cache cache = new Cache(-1, -1, Map.of());

    /** Includes the aggregated APIs from {@code others} in the documents. */
    public Discovery(Supplier<RemoteGroups> others) {
        this.others = others;
    }

    /**
     * A document with its ETag.
     *
     * @param tree the document
     * @param etag the ETag, with quotes
     */
    public record Tagged(ObjectNode tree, String etag) {}

    private record Cache(long version, long others, Map<String, Tagged> documents) {}

    /**
     * The document at a path, or null if there is none.
     *
     * @param aggregated whether the client asks for the aggregated form, which exists at {@code /api} and {@code /apis}
     */
    public @Nullable Tagged document(Registry.Snapshot registry, String path, boolean aggregated) {
        String trimmed = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        List<String> parts = List.of(trimmed.substring(1).split("/", -1));
        RemoteGroups remote = others.get();
        Supplier<ObjectNode> own = maker(registry, parts, aggregated);
        boolean elsewhere = own == null && parts.size() == 2 && parts.getFirst().equals("apis")
                && remote.has(parts.get(1));
        if (own == null && !elsewhere) {
            return null;
        }
        boolean everything = parts.getFirst().equals("apis") && parts.size() < 3;
        return documents(registry, remote).computeIfAbsent(aggregated + trimmed, _ -> {
            ObjectNode document = own == null ? remote.group(parts.get(1)) : own.get();
            return tag(everything && own != null ? remote.addTo(document) : document);
        });
    }

    private Map<String, Tagged> documents(Registry.Snapshot registry, RemoteGroups remote) {
        Cache found = cache;
        if (found.version() != registry.version() || found.others() != remote.revision()) {
            found = new Cache(registry.version(), remote.revision(), new ConcurrentHashMap<>());
            cache = found;
        }
        return found.documents();
    }

    private static @Nullable Supplier<ObjectNode> maker(Registry.Snapshot registry, List<String> parts,
            boolean aggregated) {
        boolean core = parts.getFirst().equals("api");
        return switch (parts.size()) {
            case 1 -> {
                if (core) {
                    yield aggregated ? () -> AggregatedDiscovery.core(registry) : LegacyDiscovery::coreVersions;
                }
                yield aggregated ? () -> AggregatedDiscovery.groups(registry) : () -> LegacyDiscovery.groups(registry);
            }
            case 2 -> core ? resources(registry, new GroupVersion("", parts.get(1))) : group(registry, parts.get(1));
            case 3 -> core ? null : resources(registry, new GroupVersion(parts.get(1), parts.get(2)));
            default -> null;
        };
    }

    private static @Nullable Supplier<ObjectNode> resources(Registry.Snapshot registry, GroupVersion groupVersion) {
        return registry.serves(groupVersion) ? () -> LegacyDiscovery.resources(registry, groupVersion) : null;
    }

    private static @Nullable Supplier<ObjectNode> group(Registry.Snapshot registry, String name) {
        for (Registry.Group group : registry.groups()) {
            if (group.name().equals(name)) {
                return () -> LegacyDiscovery.group(group);
            }
        }
        return null;
    }

    private static Tagged tag(ObjectNode tree) {
        return new Tagged(tree,
                "\"" + HexFormat.of().withUpperCase().formatHex(Hashes.sha512(Json.bytes(tree))) + "\"");
    }
}
