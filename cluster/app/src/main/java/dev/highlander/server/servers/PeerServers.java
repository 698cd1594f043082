package dev.highlander.server.servers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.server.saved.ServerReports;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the servers of a shared store reach each other. Each one connects to the others' ports, and lists the failures in an
 * annotation of its Node. So a server also learns that its own firewall blocks the others.
 */
public final class PeerServers {
    /** Not the usual one, which a guard's agent may have taken, because it shares the machine's network. */
    public static final int WITNESS_PORT = WitnessServer.PORT + 1;
    public static final Duration PERIOD = Duration.ofSeconds(10);
    /** A restart is not reported. */
    static final int FAILURES_TO_REPORT = 4;

    private static final Logger LOG = LoggerFactory.getLogger(PeerServers.class);
    private static final String UNREACHABLE = "highlander.plexobject.io/unreachable";
    private static final int CONNECT_MILLIS = 2000;

    private final KubernetesClient client;
    private final String name;
    private final InetAddress address;
    private final Predicate<InetSocketAddress> connects;
    /** Consecutive failures by node name. Only used by {@link #check}. */
    private final Map<String, Integer> failures = new HashMap<>();
    private volatile Optional<String> problem = Optional.empty();

    public PeerServers(KubernetesClient client, String name, InetAddress address,
            Predicate<InetSocketAddress> connects) {
        this.client = client;
        this.name = name;
        this.address = address;
        this.connects = connects;
    }

    /** The result of the last check, with remedies. */
    public Optional<String> problem() {
        return problem;
    }

    /** Call it from one thread at a time. */
    public void check() {
        List<String> problems = AddressOptions.isLocal(address)
                ? checkPeers()
                : List.of(AddressOptions.notLocal(address));
        Optional<String> found = problems.isEmpty() ? Optional.empty() : Optional.of(String.join(". ", problems));
        if (!found.equals(problem)) {
            problem = found;
            LOG.warn("{}", found.orElse("the servers reach each other again"));
        }
    }

    public static boolean connects(InetSocketAddress endpoint) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(endpoint, CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            LOG.debug("cannot connect to a server endpoint={} error=\"{}\"", endpoint, e.getMessage());
            return false;
        }
    }

    private List<String> checkPeers() {
        Map<String, Server> peers = new TreeMap<>();
        for (Node node : client.nodes().list().getItems()) {
            JsonNode tree = client.getKubernetesSerialization().convertValue(node, JsonNode.class);
            if (NodeName.isEmbedded(tree)) {
                peers.put(node.getMetadata().getName(), new Server(tree));
            }
        }
        Server self = peers.remove(name);
        if (self == null) {
            return List.of();
        }
        failures.keySet().retainAll(peers.keySet());
        List<String> problems = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (Server peer : peers.values()) {
            if (peer.kubeletPort() == 0) {
                problems.add("server " + peer.name() + " has no --address; give it one" + removal(peer));
                continue;
            }
            probe(peer).ifPresent(endpoint -> {
                unreachable.add(endpoint);
                problems.add("cannot reach server " + peer.name() + " at " + endpoint
                        + "; start it, or open that TCP port" + removal(peer));
            });
            for (String endpoint : peer.unreachable().split(",", -1)) {
                if (peer.isReady() && endpoint.startsWith(self.address() + ":")) {
                    problems.add("server " + peer.name() + " cannot reach this one at " + endpoint
                            + "; check --address, and open that TCP port");
                }
            }
            if (!address.isLoopbackAddress() && !peer.apiPort().equals(self.apiPort())) {
                problems.add("server " + peer.name() + " has --api-port " + peer.apiPort() + " and this one "
                        + self.apiPort() + "; guarded programs need the same on all");
            }
        }
        publish(self, String.join(",", unreachable));
        return Collections.unmodifiableList(problems);
    }

    private static String removal(Server peer) {
        return ". If it is gone for good, make sure that it is off, and run `highlander servers remove " + peer.name()
                + "`";
    }

    /** The peer's first closed port as {@code address:port}, once it has failed often enough. */
    private Optional<String> probe(Server peer) {
        for (int port : List.of(peer.kubeletPort(), WITNESS_PORT)) {
            if (!connects.test(new InetSocketAddress(peer.address(), port))) {
                boolean lasting = failures.merge(peer.name(), 1, Integer::sum) >= FAILURES_TO_REPORT;
                return lasting ? Optional.of(peer.address() + ":" + port) : Optional.empty();
            }
        }
        failures.remove(peer.name());
        return Optional.empty();
    }

    private void publish(Server self, String unreachable) {
        if (!unreachable.equals(self.unreachable())) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/metadata/annotations").put(UNREACHABLE, unreachable);
            client.nodes().withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        }
    }

    private record Server(JsonNode node) {
        String name() {
            return node.at("/metadata/name").asText();
        }

        String address() {
            return node.at("/status/addresses/0/address").asText();
        }

        int kubeletPort() {
            return node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt();
        }

        String apiPort() {
            return node.at("/metadata/labels").path(ServerReports.API_PORT_LABEL).asText();
        }

        String unreachable() {
            return node.at("/metadata/annotations").path(UNREACHABLE).asText();
        }

        boolean isReady() {
            return node.at("/status/conditions").valueStream()
                    .anyMatch(condition -> condition.path("type").asText().equals("Ready")
                            && condition.path("status").asText().equals("True"));
        }
    }
}
