package dev.highlander.app.controller;

import dev.highlander.app.Configuration;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.WorkloadController;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a controller a witness for guarded workloads, at its pod's address, or outside a pod at the one from which it reaches the API server. */
final class WitnessPort {
    private static final Logger LOG = LoggerFactory.getLogger(WitnessPort.class);
    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

    private WitnessPort() {}

    /** A controller that cannot be a witness says so, and works without. */
    static void open(Closing closing, WorkloadController workloads, String id, KubernetesClient client,
            TimeSource time) {
        try {
            Optional<Pod> pod = ownPod(id, client);
            String node = pod.map(own -> own.getSpec().getNodeName()).orElseGet(Configuration::hostName);
            String zone = pod.map(_ -> client.nodes().withName(node).get())
                    .map(found -> found.getMetadata().getLabels().get(ZONE_LABEL)).orElse("");
            WitnessServer server = closing.add("witness-port",
                    WitnessServer.bind(ownAddress(client), WitnessServer.PORT));
            // Outside a pod, only the bound port shows that an earlier process is gone.
            String place = pod.map(own -> own.getMetadata().getUid())
                    .orElse(id + "@" + node + "@" + server.host() + ":" + server.port());
            Promises promises = new Promises(
                    new Witness(id, place, Witness.controllerId(Datagrams.random()), server.host(), server.port(), node,
                            zone),
                    time);
            server.start(promises, e -> LOG.warn("cannot respond as a witness error=\"{}\"", e.getMessage()));
            closing.add("witness", workloads.serveAsWitness(promises));
            LOG.info("listening as a witness address={} udpPort={}", server.host(), server.port());
        } catch (IOException | KubernetesClientException e) {
            LOG.warn("this controller is no witness for guarded workloads until it is restarted error=\"{}\"",
                    e.getMessage());
        }
    }

    /** The manifests make a pod's name the controller's id; a pod of the host's network does not have it as its host name. */
    private static Optional<Pod> ownPod(String id, KubernetesClient client) {
        if (System.getenv("KUBERNETES_SERVICE_HOST") == null || client.getNamespace() == null) {
            return Optional.empty();
        }
        // A list, because that is what a controller may do in every namespace.
        return Stream.of(Configuration.hostName(), id).distinct()
                .flatMap(name -> client.pods().inNamespace(client.getNamespace()).withField("metadata.name", name)
                        .list().getItems().stream())
                .findFirst();
    }

    /** Connecting a UDP socket chooses a route, and sends nothing. */
    private static InetAddress ownAddress(KubernetesClient client) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(client.getMasterUrl().getHost()),
                    WitnessServer.PORT));
            return socket.getLocalAddress();
        }
    }
}
