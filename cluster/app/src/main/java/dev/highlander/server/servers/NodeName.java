package dev.highlander.server.servers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.View;
import dev.highlander.server.saved.ServerReports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Names the node of a data directory. Pods and volumes are tied to that name, so it must outlast the host name. It is found among the
 * stored objects, which also works for a restored backup and for the directories of all earlier releases.
 */
public final class NodeName {
    /** The directory's name in a shared store, which has other machines' nodes too. */
    private static final String SHARED_FILE = "node-name";
    /** Its name at the last start on its own store. */
    private static final String OWN_FILE = "last-node-name";

    private final Path home;
    private final View objects;

    public NodeName(Path home, View objects) {
        this.home = home;
        this.objects = objects;
    }

    /** The result of the last {@link #inOwnStore}, or else the host name. */
    static String last(Path home, String host) throws IOException {
        return read(home.resolve(OWN_FILE)).orElse(host);
    }

    /** Chooses and records the name in a store that only this directory uses. */
    public String inOwnStore(String host) throws IOException {
        String last = last(home, host);
        SortedSet<String> nodes = embeddedNodes();
        // Up to 0.6.0, each new host name added a node.
        if (nodes.size() > 1) {
            prefer(nodes, nodesOfActivePods(this::isLocal));
            prefer(nodes, nodesOfLocalVolumes());
            prefer(nodes, read(home.resolve(SHARED_FILE)).stream().toList());
            prefer(nodes, nodesOfActivePods(_ -> true));
            prefer(nodes, Set.of(last));
        }
        return record(OWN_FILE, nodes.isEmpty() ? last : nodes.getFirst());
    }
    /** Keeps the name when this directory's own store is copied to a shared one. */
    public void migrateToSharedStore(String host) throws IOException {
        if (!embeddedNodes().isEmpty()) {
            String _ = record(SHARED_FILE, inOwnStore(host));
        }
    }

    /**
     * Chooses and records the name in a shared store.
     *
     * @param claimHostName tries to get the plain host name for a new node. Otherwise it has a suffix, because a host may run several
     */
    public String inSharedStore(String host, BooleanSupplier claimHostName) throws IOException {
        Optional<String> recorded = read(home.resolve(SHARED_FILE));
        if (recorded.isPresent()) {
            return recorded.get();
        }
        // These exist if the directory's own store came here by a backup, or by an earlier release's migration.
        List<String> nodes = new ArrayList<>(nodesOfActivePods(this::isLocal));
        nodes.addAll(nodesOfLocalVolumes());
        nodes.retainAll(embeddedNodes());
        if (!nodes.isEmpty()) {
            return record(SHARED_FILE, nodes.getFirst());
        }
        return record(SHARED_FILE,
                claimHostName.getAsBoolean() ? host : host + "-" + UUID.randomUUID().toString().substring(0, 5));
    }

    private static void prefer(Set<String> nodes, Collection<String> preferred) {
        if (!Collections.disjoint(nodes, preferred)) {
            nodes.retainAll(preferred);
        }
    }
    /** Whether a node runs in the process of {@code up}. One of {@code highlander node} has a port, but not a server's label. */
    static boolean isEmbedded(JsonNode node) {
        JsonNode labels = node.at("/metadata/labels");
        boolean separate = node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt() != 0
                && !labels.has(ServerReports.API_PORT_LABEL);
        return node.at("/status/nodeInfo/kubeletVersion").asText().contains("+highlander") && !separate
                && !labels.has("highlander.plexobject.io/simulated");
    }

    private SortedSet<String> embeddedNodes() {
        SortedSet<String> names = new TreeSet<>();
        forEach("nodes", node -> {
            if (isEmbedded(node)) {
                names.add(node.at("/metadata/name").asText());
            }
        });
        return names;
    }

    private Set<String> nodesOfLocalVolumes() {
        Set<String> names = new TreeSet<>();
        forEach("persistentvolumes", volume -> {
            if (Files.isDirectory(home.resolve("volumes").resolve(volume.at("/metadata/name").asText()))) {
                volume.at("/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values")
                        .forEach(node -> names.add(node.asText()));
            }
        });
        return names;
    }

    private Set<String> nodesOfActivePods(Predicate<JsonNode> filter) {
        Set<String> names = new TreeSet<>();
        forEach("pods", pod -> {
            if (!List.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText()) && filter.test(pod)) {
                names.add(pod.at("/spec/nodeName").asText());
            }
        });
        return names;
    }

    private boolean isLocal(JsonNode pod) {
        return Files.isDirectory(home.resolve("node/pods").resolve(pod.at("/metadata/uid").asText()));
    }

    private void forEach(String collection, Consumer<JsonNode> action) {
        objects.range(Range.collection(collection)).forEach(entry -> action.accept(Json.readObject(entry.bytes())));
    }

    private String record(String file, String name) throws IOException {
        if (!read(home.resolve(file)).equals(Optional.of(name))) {
            Files.writeString(home.resolve(file), name, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
        }
        return name;
    }

    private static Optional<String> read(Path file) throws IOException {
        String name = Files.exists(file) ? Files.readString(file).strip() : "";
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }
}
