package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.controlplane.node.network.Frontend.Listen;
import dev.highlander.controlplane.node.network.LoopbackAddresses.NotAllowedException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service proxy, like kube-proxy in userspace mode: listens on each Service's ports and forwards to its current
 * endpoints.
 *
 * <p>A port without endpoints has no listener, so connections are refused at once, as in Kubernetes.
 */
final class ServiceProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceProxy.class);
    private static final Duration AGAIN = Duration.ofSeconds(10);

    private final ServiceView view;
    private final String node;
    private final TimeSource time;
    private final Events events;
    private final Controller<NamespacedName> controller;
    private final Map<NamespacedName, Served> open = new ConcurrentHashMap<>();
    /** The addresses that could not be bound. */
    private final Set<Listen> refused = ConcurrentHashMap.newKeySet();
    private final ClusterPorts clusterPorts;
    private final CountDownLatch apiServerTried = new CountDownLatch(1);
    private volatile boolean apiServerWanted;
    /** Guarded by this. */
    private boolean started;
    private volatile @Nullable LoopbackAddresses addresses;
    private volatile List<String> nodeAddresses = List.of();

    ServiceProxy(KubernetesClient client, ServiceView view, String node, ClusterPorts clusterPorts, InstantSource clock,
            TimeSource time) {
        this.view = view;
        this.node = node;
        this.clusterPorts = clusterPorts;
        this.apiServerWanted = clusterPorts == ClusterPorts.AT_START;
        this.time = time;
        this.events = new Events(client, "service-network", node, clock, time);
        this.controller = Controller.named("service-fronts").reconciler(this::reconcileIfWanted).workers(2).time(time)
                .build();
    }

    /**
     * Starts the proxy. Idempotent.
     *
     * @param machine adds cluster IPs to loopback; null if that is not permitted, so that only node ports are served
     */
    synchronized void start(@Nullable LoopbackAddresses machine) {
        if (!started) {
            started = true;
            addresses = machine;
            view.follow(controller::enqueue);
            controller.start();
        }
    }

    synchronized void openNodePortsAt(List<String> more) {
        nodeAddresses = List.copyOf(more);
        if (started) {
            view.services().forEach(service -> controller.enqueue(NamespacedName.of(service)));
        }
    }

    /** Begins to serve the API server's cluster IP, unless it does so from its start, and waits for the first attempt. */
    void openApiServer(Duration timeout) throws InterruptedException {
        if (clusterPorts == ClusterPorts.ON_DEMAND) {
            apiServerWanted = true;
            controller.enqueue(ServiceView.API);
            boolean _ = apiServerTried.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Whether the API server's cluster IP is to be served, and binding it has not failed. */
    boolean servesApiServer() {
        return apiServerWanted && view.apiServer().filter(refused::contains).isEmpty();
    }

    @Override
    public void close() {
        controller.close();
        open.values().forEach(served -> served.keepOnly(Set.of()));
        open.clear();
        events.close();
    }

    private Outcome reconcileIfWanted(NamespacedName name) throws InterruptedException {
        if (!name.equals(ServiceView.API) || clusterPorts == ClusterPorts.AT_START) {
            return reconcile(name);
        }
        if (!apiServerWanted) {
            return Outcome.done();
        }
        Outcome outcome = reconcile(name);
        if (!servesApiServer()) {
            apiServerWanted = false;
            log.warn(
                    "another program has port 443, and keeps it; pods get the API server's own address instead of its cluster IP");
        }
        apiServerTried.countDown();
        return outcome;
    }

    /** Closes what a Service no longer has, and then opens what it lacks. */
    private Outcome reconcile(NamespacedName name) throws InterruptedException {
        Service service = view.service(name);
        Served served = open.computeIfAbsent(name, _ -> new Served());
        LoopbackAddresses machine = addresses;
        String formerAddress = served.address;
        served.address = service != null && machine != null && Frontend.hasAddress(service)
                ? service.getSpec().getClusterIP()
                : "";
        Map<Listen, Frontend> wanted = service == null ? Map.of() : wantedFrontends(service, machine != null);

        closeObsolete(served, formerAddress, wanted.keySet(), machine);
        if (service == null) {
            open.remove(name);
            return Outcome.done();
        }
        try {
            if (machine != null && needsRoute(served, formerAddress, wanted.keySet())) {
                machine.add(served.address);
            }
        } catch (NotAllowedException e) {
            served.address = "";
            log.warn("service={} is unreachable at its cluster IP; retrying every {} s: {}", name, AGAIN.toSeconds(),
                    e.getMessage());
            return Outcome.again(AGAIN);
        }
        boolean allOpen = true;
        for (Frontend front : wanted.values()) {
            allOpen &= openListener(service, front, served);
        }
        return allOpen ? Outcome.done() : Outcome.again(AGAIN);
    }

    /** The ports of a Service that have endpoints. A node port is also wanted at each of the node's addresses. */
    private Map<Listen, Frontend> wantedFrontends(Service service, boolean withClusterIp) {
        Map<Listen, Frontend> wanted = new HashMap<>();
        for (Frontend front : Frontend.of(service, view.slices(service), node)) {
            if (front.backends().isEmpty()) {
                continue;
            }
            if (front.listen().address().equals(Frontend.NODE)) {
                wanted.put(front.listen(), front);
                for (String address : nodeAddresses) {
                    Frontend atAddress = front.at(address);
                    wanted.put(atAddress.listen(), atAddress);
                }
            } else if (withClusterIp) {
                wanted.put(front.listen(), front);
            }
        }
        return wanted;
    }

    /** Drops the listeners and the refusals that are not wanted, and the route of a former cluster IP. */
    private void closeObsolete(Served served, String formerAddress, Set<Listen> wanted,
            @Nullable LoopbackAddresses machine) throws InterruptedException {
        served.keepOnly(wanted);
        refused.removeIf(listen -> listen.address().equals(formerAddress) && !wanted.contains(listen));
        if (machine != null && !formerAddress.isEmpty() && !formerAddress.equals(served.address)) {
            machine.remove(formerAddress);
        }
    }

    /** The route is also added before each new listener, because another cluster on this machine may have removed it as stale. */
    private static boolean needsRoute(Served served, String formerAddress, Set<Listen> wanted) {
        if (served.address.isEmpty()) {
            return false;
        }
        return !served.address.equals(formerAddress) || !served.fronts.keySet().containsAll(wanted);
    }

    /** Opens a listener if necessary and updates its backends. Returns false if it cannot be opened. */
    private boolean openListener(Service service, Frontend front, Served served) {
        Listening listening = served.fronts.get(front.listen());
        if (listening == null) {
            Backends backends = new Backends(time);
            try {
                listening = new Listening(Forwarder.open(front.listen(), backends), backends);
            } catch (IOException e) {
                if (refused.add(front.listen())) {
                    events.warning(service, "PortUnavailable", "Cannot listen at " + front.listen()
                            + " on this machine: " + e.getMessage());
                }
                return false;
            }
            served.fronts.put(front.listen(), listening);
            refused.remove(front.listen());
        }
        listening.backends.set(front.backends(), front.affinity());
        return true;
    }

    /** One Service's listeners. Used only by the worker that is reconciling the Service. */
    private static final class Served {
        /** The cluster IP that was added to loopback; empty if none. */
        private String address = "";
        private final Map<Listen, Listening> fronts = new HashMap<>();

        void keepOnly(Set<Listen> wanted) {
            fronts.entrySet().removeIf(front -> {
                boolean obsolete = !wanted.contains(front.getKey());
                if (obsolete) {
                    front.getValue().forwarder.close();
                }
                return obsolete;
            });
        }
    }

    private record Listening(Forwarder forwarder, Backends backends) {}
}
