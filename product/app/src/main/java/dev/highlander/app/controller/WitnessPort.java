package dev.highlander.app.controller;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a controller a witness for guarded workloads, at its pod's address, or outside a pod at the one from which it reaches the API server. */
final class WitnessPort implements AutoCloseable {
    static final Duration RETRY = Duration.ofSeconds(10);
    /** Longer than the default lease, and shorter than the default grace period. */
    static final Duration RETIREMENT_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RETIREMENT_POLL = Duration.ofMillis(100);
    private static final Logger LOG = LoggerFactory.getLogger(WitnessPort.class);
    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";

    private final String id;
    private final Locator locator;
    private final Function<Promises, AutoCloseable> serve;
    private final TimeSource time;
    private final Closing closing = new Closing();
    // Guarded by this.
    private boolean closed;
    private Optional<Promises> witness = Optional.empty();
    private String lastError = "";
    private TimeSource.Cancellable retry = () -> {};

    /** Where the controller runs. The zone is empty if it is not known. */
    record Location(Optional<String> podUid, String node, String zone, InetSocketAddress address) {}

    /** Finds the location, which may need DNS and the API server. */
    interface Locator {
        Location locate() throws IOException;
    }

    WitnessPort(String id, Locator locator, Function<Promises, AutoCloseable> serve, TimeSource time) {
        this.id = id;
        this.locator = locator;
        this.serve = serve;
        this.time = time;
    }

    /** If this attempt fails, the controller works without being a witness, and tries again in the background. */
    void open() {
        try {
            listen(locator.locate());
        } catch (IOException | KubernetesClientException e) {
            retryLater(String.valueOf(e.getMessage()));
        }
    }

    /** Has holders take this controller off their lists. Completes when none lists it any more, or after {@link #RETIREMENT_TIMEOUT}. */
    synchronized CompletableFuture<Void> retire() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        witness.ifPresent(Promises::retire);
        awaitUnlisted(time.nanos(), done);
        return done;
    }

    @Override
    public synchronized void close() {
        closed = true;
        retry.cancel();
        closing.close();
    }

    private synchronized void awaitUnlisted(long began, CompletableFuture<Void> done) {
        if (witness.filter(Promises::isListed).isEmpty()) {
            done.complete(null);
        } else if (time.since(began).compareTo(RETIREMENT_TIMEOUT) >= 0) {
            LOG.warn("stopping, although a guarded workload still lists this controller as its witness");
            done.complete(null);
        } else {
            TimeSource.Cancellable _ = time.after(RETIREMENT_POLL, () -> awaitUnlisted(began, done));
        }
    }

    private synchronized void listen(Location here) throws IOException {
        if (closed) {
            return;
        }
        WitnessServer server = closing.add("witness-port",
                WitnessServer.bind(here.address.getAddress(), here.address.getPort()));
        // Outside a pod, only the bound port shows that an earlier process is gone.
        String place = here.podUid.orElse(id + "@" + here.node + "@" + server.host() + ":" + server.port());
        Promises promises = new Promises(new Witness(id, place, Witness.controllerId(Datagrams.random()), server.host(),
                server.port(), here.node, here.zone), time);
        server.start(promises, e -> LOG.warn("cannot respond as a witness error=\"{}\"", e.getMessage()));
        witness = Optional.of(promises);
        closing.add("witness", serve.apply(promises));
        LOG.info("listening as a witness address={} udpPort={}", server.host(), server.port());
    }

    private synchronized void retryLater(String error) {
        if (closed) {
            return;
        }
        if (!error.equals(lastError)) {
            lastError = error;
            LOG.warn("cannot start the witness for guarded workloads; trying again error=\"{}\"", error);
        }
        retry = time.after(RETRY, () -> Thread.ofVirtual().name("witness-port").start(this::open));
    }

    static Location locate(String id, KubernetesClient client) throws IOException {
        Optional<Pod> pod = ownPod(id, client);
        String node = pod.map(own -> own.getSpec().getNodeName()).orElseGet(Configuration::hostName);
        String zone = pod.map(_ -> client.nodes().withName(node).get())
                .map(found -> found.getMetadata().getLabels().get(ZONE_LABEL)).orElse("");
        return new Location(pod.map(own -> own.getMetadata().getUid()), node, zone,
                new InetSocketAddress(ownAddress(client), WitnessServer.PORT));
    }

    /** The manifests make a pod's name the controller's id; a pod of the host's network does not have it as its host name. */
    private static Optional<Pod> ownPod(String id, KubernetesClient client) {
        if (System.getenv("KUBERNETES_SERVICE_HOST") == null || client.getNamespace() == null) {
            return Optional.empty();
        }
        // Uses list, because a controller has that right in every namespace.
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
