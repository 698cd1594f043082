package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.controlplane.node.network.LoopbackAddresses.NotAllowedException;
import dev.highlander.controlplane.node.network.dns.ClusterZone;
import dev.highlander.controlplane.node.network.dns.NameServer;
import dev.highlander.controlplane.node.network.dns.Resolution;
import dev.highlander.controlplane.node.network.dns.Upstream;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Provides cluster IPs and cluster DNS on this machine, whose network the pods share or are routed through.
 * <ol>
 * <li>Cluster IPs are added to loopback, if permitted.
 * <li>A userspace proxy forwards each Service port to its endpoints.
 * <li>A DNS server listens on the {@code kube-dns} Service's address, and pods are configured to use it.
 * </ol>
 *
 * <p>{@link ClusterPorts} says when the DNS server and the API server's Service begin to listen.
 *
 * <p>Steps that are not possible are skipped, and a Node condition says why. If a cluster has several nodes on one
 * machine, the one that binds the DNS port serves all, and the others stand by. The loopback routes are the only change
 * to the machine. They are removed on close or, after a kill, at the next start.
 */
public final class ServiceNetwork implements PodNetwork, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceNetwork.class);
    private static final Path ETC = Path.of("/etc");
    /** How long a pod that starts with the cluster waits for the service network. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration AGAIN = Duration.ofSeconds(5);

    private final KubernetesClient client;
    private final ServiceRange range;
    private final List<Path> programs;
    private final Informers informers = new Informers();
    private final ServiceView view;
    private final ServiceProxy fronts;
    private final ReachabilityCondition condition;
    private final DnsFiles files = new DnsFiles(ETC);
    private final ClusterPorts clusterPorts;
    /** Open once it is known whether cluster IPs work. Host programs wait only for this. */
    private final CountDownLatch addressesDecided = new CountDownLatch(1);
    private final CountDownLatch portsWanted = new CountDownLatch(1);
    private final CountDownLatch portsDecided = new CountDownLatch(1);
    private final Thread worker;
    private volatile @Nullable LoopbackAddresses addresses;
    private volatile @Nullable NameServer names;
    /** The cluster DNS address; empty if no server is available. */
    private volatile String nameServer = "";

    private ServiceNetwork(KubernetesClient client, String node, ServiceRange range, List<Path> programs,
            ClusterPorts clusterPorts, InstantSource clock, TimeSource time) {
        this.clusterPorts = clusterPorts;
        this.client = client;
        this.range = range;
        this.programs = programs;
        this.view = new ServiceView(client, informers);
        this.fronts = new ServiceProxy(client, view, node, clusterPorts, clock, time);
        this.condition = new ReachabilityCondition(client, node, clock, time);
        this.worker = Thread.ofVirtual().name("service-network").unstarted(this::run);
    }

    /**
     * Starts in the background.
     *
     * @param client must be allowed to write Services, events and the Node's status; the caller closes it
     * @param node this node's name
     * @param range the service IP range
     */
    public static ServiceNetwork start(KubernetesClient client, String node, ServiceRange range, InstantSource clock,
            TimeSource time) {
        return start(client, node, range, ClusterPorts.AT_START, clock, time);
    }

    /** The same for a machine that it shares with other software. The type of {@code clusterPorts} is no API. */
    public static ServiceNetwork start(KubernetesClient client, String node, ServiceRange range,
            ClusterPorts clusterPorts,
            InstantSource clock, TimeSource time) {
        return start(client, node, range, LoopbackAddresses.PLACES, clusterPorts, clock, time);
    }

    /** Starts with the given search paths for {@code ip}. */
    static ServiceNetwork start(KubernetesClient client, String node, ServiceRange range, List<Path> programs,
            ClusterPorts clusterPorts, InstantSource clock, TimeSource time) {
        ServiceNetwork network = new ServiceNetwork(client, node, range, programs, clusterPorts, clock, time);
        network.worker.start();
        return network;
    }

    @Override
    public void openNodePortsAt(List<String> nodeAddresses) {
        fronts.openNodePortsAt(nodeAddresses);
    }

    @Override
    public void expect(Pod pod) {
        if (mayUsePorts(pod)) {
            portsWanted.countDown();
        }
    }

    @Override
    public Map<String, String> variables(Pod pod) throws InterruptedException {
        awaitDecision(pod);
        Map<String, String> variables = ServiceVariables.of(pod, view.services());
        if (addresses == null || !fronts.servesApiServer()) {
            // The API server's cluster IP is unreachable, so give pods its real address.
            view.apiServerItself().ifPresent(
                    place -> ServiceVariables.reach(place.address(), place.port(), variables));
        }
        return variables;
    }

    @Override
    public List<Mount> names(Pod pod, Path directory) throws IOException, InterruptedException {
        awaitDecision(pod);
        return files.write(pod, nameServer, directory);
    }

    /** Stops the proxy and the DNS server, and removes the loopback routes. Idempotent. */
    @Override
    public void close() {
        worker.interrupt();
        try {
            worker.join(TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        fronts.close();
        condition.close();
        if (names != null) {
            names.close();
        }
        if (addresses != null) {
            addresses.close();
        }
        informers.close();
    }

    private boolean mayUsePorts(Pod pod) {
        return clusterPorts == ClusterPorts.AT_START
                || (clusterPorts == ClusterPorts.ON_DEMAND && !HostProgram.isIn(pod.getSpec()));
    }

    private void awaitDecision(Pod pod) throws InterruptedException {
        expect(pod);
        CountDownLatch decided = mayUsePorts(pod) ? portsDecided : addressesDecided;
        if (!decided.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            log.debug("starting a container before the service network is ready");
        }
    }

    private void run() {
        try {
            while (!informers.awaitSync(AGAIN)) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
            }
            if (clusterPorts != ClusterPorts.AT_START) {
                beginWithRetries(false, addressesDecided);
                portsWanted.await();
            }
            beginWithRetries(true, portsDecided);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void beginWithRetries(boolean withPorts, CountDownLatch decided) throws InterruptedException {
        while (!begin(withPorts)) {
            decided.countDown();
            Thread.sleep(AGAIN);
        }
        decided.countDown();
    }

    /** Tries to set up the network. Returns false if it should be retried. */
    private boolean begin(boolean withPorts) throws InterruptedException {
        try {
            refuseWithinAnother();
            LoopbackAddresses open = addresses;
            if (open == null) {
                open = LoopbackAddresses.open(programs, range);
                addresses = open;
            }
            KubeDnsService service = KubeDnsService.find(client, open, range);
            if (withPorts) {
                return serve(open, service);
            }
            fronts.start(open);
            if (clusterPorts == ClusterPorts.NEVER) {
                condition.set(false, "NamesNotServed",
                        "services are reachable by cluster IP, but not by DNS name: --no-cluster-ports is set");
            } else {
                condition.set(true, "Served",
                        "services are reachable by cluster IP; DNS names are served from the first container on");
            }
            return true;
        } catch (NotAllowedException e) {
            String message = "services are unreachable at their cluster IPs and names: " + e.getMessage()
                    + "; node ports still work";
            if (condition.set(false, "NotAllowed", message)) {
                view.onFirstUserService(() -> log.warn(message));
            }
            fronts.start(null);
            return true;
        } catch (KubernetesClientException | IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("closed while starting: " + e);
            }
            log.warn("cannot start the service network yet; retrying in {} s: {}", AGAIN.toSeconds(), e.toString());
            return false;
        }
    }

    private boolean serve(LoopbackAddresses open, KubeDnsService service) throws IOException, InterruptedException {
        CompletableFuture<Resolution> resolution = new CompletableFuture<>();
        try {
            names = NameServer.open(InetAddress.getByName(service.address()), NameServer.PORT, resolution);
        } catch (BindException e) {
            return leave(open, service, String.valueOf(e.getMessage()));
        }
        nameServer = service.address();
        fronts.start(open);
        fronts.openApiServer(TIMEOUT);
        // Containers need not wait for the DNS library to load.
        portsDecided.countDown();
        resolution.complete(new Resolution(new ClusterZone(view), view.identity(),
                new Upstream(ServiceNetwork::machinesServers, NameServer.PORT)));
        tell(true, "Served", "services are reachable by cluster IP and DNS name on this machine");
        return true;
    }

    /** Handles a DNS port that another process has bound. Returns false if it should be tried again. */
    private boolean leave(LoopbackAddresses open, KubeDnsService service, String why) throws InterruptedException {
        if (service.answersFor(view.identity())) {
            nameServer = service.address();
            tell(true, "Served", "another node of the cluster on this machine serves its services");
            return false;
        }
        tell(false, "NamesNotServed", "services are reachable by cluster IP, but not by DNS name: "
                + service.address() + ":" + NameServer.PORT + " cannot be bound (" + why
                + "); a DNS server or another cluster on this machine may have it");
        fronts.start(open);
        fronts.openApiServer(TIMEOUT);
        return clusterPorts == ClusterPorts.ON_DEMAND;
    }

    private void tell(boolean reachable, String reason, String message) {
        if (condition.set(reachable, reason, message)) {
            log.atLevel(reachable ? Level.INFO : Level.WARN).log(message);
        }
    }

    /** Refuses to run inside another cluster with the same range, whose cluster IPs the routes would shadow. */
    private void refuseWithinAnother() throws NotAllowedException, IOException {
        for (String server : machinesServers()) {
            if (range.contains(server)) {
                throw new NotAllowedException("this machine's own DNS server " + server
                        + " is in the range of service addresses, so it is part of another cluster");
            }
        }
    }

    private static List<String> machinesServers() {
        try {
            return ResolvConf.read(Files.readString(ETC.resolve("resolv.conf"), StandardCharsets.UTF_8)).servers();
        } catch (IOException e) {
            log.debug("the machine has no resolv.conf: {}", e.toString());
            return List.of();
        }
    }
}
