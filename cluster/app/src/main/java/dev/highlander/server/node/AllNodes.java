package dev.highlander.server.node;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.streams.RemoteNodes;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.pki.ClientContext;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.PkiException;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes the API server's stream requests to local, remote and simulated nodes. */
public final class AllNodes implements NodeStreams, AutoCloseable {
    /** The user name with which API servers authenticate to nodes. */
    public static final String API_SERVER = "kube-apiserver";

    private final LocalNodes local;
    private final ClusterPki pki;
    private final AtomicReference<@Nullable KubernetesClient> cluster = new AtomicReference<>();
    private final AtomicReference<@Nullable SimulatedFleet> simulated = new AtomicReference<>();
    /** Guarded by this. Created lazily, because most clusters have no remote node and it would delay the start. */
    private @Nullable Supplier<Credential> credential;
    private @Nullable Credential shown;
    /** One per certificate, the current one last. Earlier ones are kept for their open streams. */
    private final List<RemoteNodes> remotes = new ArrayList<>();

    /**
     * Reaches only local nodes until {@link #findBy} is called.
     *
     * @param local the nodes in this process
     * @param pki issues the client certificate for remote nodes
     */
    public AllNodes(LocalNodes local, ClusterPki pki) {
        this.local = local;
        this.pki = pki;
    }

    /** Sets the client for looking up nodes; the caller closes it. */
    public void findBy(KubernetesClient client) {
        cluster.set(client);
    }

    /** Adds simulated nodes; the caller closes the fleet. */
    public void add(SimulatedFleet fleet) {
        simulated.set(fleet);
    }

    /** The kubelet endpoint in the node's status. */
    private Optional<URI> kubeletEndpoint(String name) {
        KubernetesClient client = cluster.get();
        Node node = client == null ? null : client.nodes().withName(name).get();
        if (node == null || node.getStatus() == null || node.getStatus().getDaemonEndpoints() == null
                || node.getStatus().getDaemonEndpoints().getKubeletEndpoint() == null) {
            return Optional.empty();
        }
        int port = node.getStatus().getDaemonEndpoints().getKubeletEndpoint().getPort();
        if (port == 0) {
            return Optional.empty();
        }
        // The address that the node was given comes last, after its pods' gateway.
        return node.getStatus().getAddresses().reversed().stream()
                .filter(address -> address.getType().equals("InternalIP")).map(NodeAddress::getAddress).findFirst()
                .map(address -> URI.create("https://" + address + ":" + port));
    }

    private NodeStreams of(String node) throws PkiException {
        SimulatedFleet fleet = simulated.get();
        if (fleet != null && fleet.has(node)) {
            return new SimulatedNodes(simulated::get);
        }
        return local.has(node) ? local : remoteNodes();
    }

    private synchronized RemoteNodes remoteNodes() throws PkiException {
        if (credential == null) {
            credential = pki.renewedClient("kube-apiserver", API_SERVER, List.of());
        }
        Credential current = credential.get();
        if (!current.equals(shown)) {
            remotes.add(
                    new RemoteNodes(this::kubeletEndpoint, ClientContext.of(pki.authority().certificate(), current)));
            shown = current;
        }
        return remotes.getLast();
    }

    @Override
    public InputStream log(String node, LogRequest request) throws IOException {
        return of(node).log(node, request);
    }

    @Override
    public InputStream logArchive(String node, String namespace, String workload, Map<String, String> query)
            throws IOException {
        return of(node).logArchive(node, namespace, workload, query);
    }

    @Override
    public Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        return of(node).exec(node, target, command, wanted);
    }

    @Override
    public Session attach(String node, Target target, Wanted wanted) throws IOException {
        return of(node).attach(node, target, wanted);
    }

    @Override
    public long signal(String node, Target target, String signal) throws IOException {
        return of(node).signal(node, target, signal);
    }

    @Override
    public Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        return of(node).connect(node, namespace, pod, port);
    }

    @Override
    public List<Usage> usage(String node) throws IOException {
        return of(node).usage(node);
    }

    @Override
    public boolean tellsUsage() {
        return true;
    }

    @Override
    public synchronized void close() {
        remotes.forEach(RemoteNodes::close);
    }
}
