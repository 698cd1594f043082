package dev.highlander.controlplane.node.fleet;

import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.Reconciler;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.fabric8.kubernetes.api.model.NodeSystemInfoBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers simulated nodes and sends their heartbeats.
 *
 * <p>A deleted node is not recreated. A node with the {@link #SILENT} annotation lets its Lease expire.
 */
final class FleetNodes implements Reconciler<String> {
    static final String LABEL = "highlander.plexobject.io/simulated";
    /** The node annotation that, when {@code true}, stops its heartbeats as if it had lost power. */
    static final String SILENT = "highlander.plexobject.io/silent";

    /** Half the lease duration. With thousands of nodes, renewals are most of an idle cluster's load. */
    private static final Duration RENEWAL = Duration.ofSeconds(20);
    private static final int LEASE_SECONDS = 40;
    /** How often the status shows a heartbeat when nothing has changed, as with a kubelet. */
    private static final Duration REPORT = Duration.ofMinutes(5);
    private static final Duration CHANGED = Duration.ofMillis(50);
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    private static final String NODES = "/api/v1/nodes";
    private static final DateTimeFormatter MICROS = DateTimeFormatter
            .ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final List<List<String>> CONDITIONS = List.of(
            List.of("MemoryPressure", "False", "KubeletHasSufficientMemory",
                    "kubelet has sufficient memory available"),
            List.of("DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
            List.of("PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
            List.of("Ready", "True", "KubeletReady", "kubelet is posting ready status"));

    private final ApiRequests api;
    private final String version;
    private final InstantSource clock;
    private final Function<String, @Nullable Node> shown;
    private final Map<String, Simulated> nodes = new ConcurrentHashMap<>();

    /** One node's state. Only one worker at a time modifies it. */
    private static final class Simulated {
        private final Simulation.NodeGroup group;
        private final int number;
        private final String address;
        private volatile boolean created;
        private volatile boolean leased;
        private Instant renewal = Instant.MIN;
        private Instant report = Instant.MIN;

        Simulated(Simulation.NodeGroup group, int number, String address) {
            this.group = group;
            this.number = number;
            this.address = address;
        }
    }

    /**
     * Creates the reconciler.
     *
     * @param version the reported kubelet version, in the form {@code vMAJOR.MINOR.PATCH}
     * @param shown looks up a cached Node
     */
    FleetNodes(Simulation simulation, ApiRequests api, String version, InstantSource clock,
            Function<String, @Nullable Node> shown) {
        this.api = api;
        this.version = version;
        this.clock = clock;
        this.shown = shown;
        int all = 0;
        for (Simulation.NodeGroup group : simulation.nodes()) {
            for (int i = 0; i < group.count(); i++) {
                all++;
                nodes.put(group.name() + "-" + i,
                        new Simulated(group, i,
                                "10." + (64 + (all >> 16)) + "." + ((all >> 8) & 255) + "." + (all & 255)));
            }
        }
    }

    /** Returns the names of all desired nodes. */
    List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    /** Whether a node of that name is one of these. */
    boolean has(String name) {
        return nodes.containsKey(name);
    }

    /** How many are registered and have their lease. */
    long registered() {
        return nodes.values().stream().filter(node -> node.leased).count();
    }

    /** Returns a live node's address; empty if it is not simulated here, deleted or silent. */
    Optional<String> address(String name) {
        Simulated node = nodes.get(name);
        Node object = shown.apply(name);
        return node == null || object == null || isSilent(object) ? Optional.empty() : Optional.of(node.address);
    }

    /** Registers a node or sends its heartbeat. The watch event of each write triggers the next step. */
    @Override
    public Outcome reconcile(String name) {
        Simulated node = nodes.get(name);
        Node object = shown.apply(name);
        if (node == null) {
            if (object != null) {
                // Left over from an earlier run with different nodes.
                api.delete(NODES + "/" + name, object.getMetadata().getUid());
            }
            return Outcome.done();
        }
        if (object == null) {
            if (node.created) {
                nodes.remove(name);
            } else {
                node.created = api.create(NODES, object(name, node)) != ApiRequests.NOT_FOUND;
            }
            return Outcome.done();
        }
        node.created = true;
        if (isSilent(object)) {
            return Outcome.done();
        }
        Instant now = clock.instant();
        if (!now.isBefore(node.renewal)) {
            renew(name, object, node, now);
        }
        if (!now.isBefore(node.report) || !isReported(object)) {
            if (!report(name, object)) {
                return Outcome.again(CHANGED);
            }
            node.report = now.plus(REPORT);
        }
        return Outcome.again(Duration.between(now, node.renewal));
    }

    private void renew(String name, Node object, Simulated node, Instant now) {
        Map<String, ?> renewal = Map.of("spec", Map.of("renewTime", MICROS.format(now)));
        if (node.leased) {
            node.leased = api.merge(LEASES + "/" + name, renewal) != ApiRequests.NOT_FOUND;
        }
        if (node.leased) {
            node.renewal = now.plus(RENEWAL);
            return;
        }
        if (api.create(LEASES, lease(name, object, now)) == ApiRequests.CONFLICT) {
            api.merge(LEASES + "/" + name, renewal);
        }
        node.leased = true;
        // Add jitter, so that thousands of nodes do not renew in lockstep.
        node.renewal = now.plusMillis(ThreadLocalRandom.current().nextLong(RENEWAL.toMillis()));
        node.report = node.report.equals(Instant.MIN) ? now.plus(REPORT) : node.report;
    }

    private static boolean isSilent(Node node) {
        return node.getMetadata().getAnnotations() != null
                && "true".equals(node.getMetadata().getAnnotations().get(SILENT));
    }

    /** Whether the stored conditions are still those that the node reports. */
    private static boolean isReported(Node node) {
        List<NodeCondition> shown = node.getStatus() == null ? List.of() : node.getStatus().getConditions();
        return CONDITIONS.stream().allMatch(condition -> shown.stream().anyMatch(
                one -> condition.get(0).equals(one.getType()) && condition.get(1).equals(one.getStatus())));
    }

    private Node object(String name, Simulated node) {
        Simulation.NodeGroup group = node.group;
        Map<String, String> labels = new HashMap<>(group.labels());
        labels.putAll(Map.of("kubernetes.io/hostname", name, "kubernetes.io/os", "linux", "kubernetes.io/arch", "amd64",
                "node.kubernetes.io/instance-type", group.name(), LABEL, "true"));
        if (group.zones() > 0) {
            labels.put("topology.kubernetes.io/region", "simulated");
            labels.put("topology.kubernetes.io/zone", "zone-" + node.number % group.zones());
        }
        // Create the Node with its status, as kubelets do, to save a request.
        return new NodeBuilder().withNewMetadata().withName(name).withLabels(labels).endMetadata().withNewSpec()
                .withTaints(group.taints()).endSpec().withNewStatus().withCapacity(group.capacity())
                .withAllocatable(group.capacity()).withConditions(conditions())
                .withAddresses(new NodeAddress(node.address, "InternalIP"), new NodeAddress(name, "Hostname"))
                .withNodeInfo(system(name)).endStatus().build();
    }

    private NodeSystemInfo system(String name) {
        return new NodeSystemInfoBuilder().withArchitecture("amd64").withOperatingSystem("linux")
                .withOsImage("Simulated Linux").withKernelVersion("6.1.0-simulated").withKubeletVersion(version)
                .withKubeProxyVersion("").withContainerRuntimeVersion("simulated://1.0").withMachineID(name)
                .withSystemUUID(name).withBootID(name).build();
    }

    private List<NodeCondition> conditions() {
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        List<NodeCondition> conditions = new ArrayList<>();
        for (List<String> one : CONDITIONS) {
            conditions.add(new NodeConditionBuilder().withType(one.get(0)).withStatus(one.get(1))
                    .withReason(one.get(2)).withMessage(one.get(3)).withLastHeartbeatTime(now)
                    .withLastTransitionTime(now).build());
        }
        return conditions;
    }

    /** Writes the node's conditions. Returns false on a conflict. */
    private boolean report(String name, Node node) {
        List<NodeCondition> conditions = new ArrayList<>(conditions());
        for (NodeCondition before : node.getStatus() == null
                ? List.<NodeCondition>of()
                : node.getStatus().getConditions()) {
            conditions.stream().filter(one -> one.getType().equals(before.getType())).findFirst()
                    .ifPresentOrElse(one -> {
                        if (one.getStatus().equals(before.getStatus())) {
                            one.setLastTransitionTime(before.getLastTransitionTime());
                        }
                    }, () -> conditions.add(before));
        }
        return api.merge(NODES + "/" + name + "/status", Map.of("metadata",
                Map.of("resourceVersion", node.getMetadata().getResourceVersion()), "status",
                Map.of("conditions", conditions))) != ApiRequests.CONFLICT;
    }

    private static Map<String, Object> lease(String name, Node node, Instant now) {
        return Map.of("apiVersion", "coordination.k8s.io/v1", "kind", "Lease", "metadata",
                Map.of("name", name, "ownerReferences",
                        List.of(Map.of("apiVersion", "v1", "kind", "Node", "name", name, "uid",
                                node.getMetadata().getUid()))),
                "spec", Map.of("holderIdentity", name, "leaseDurationSeconds", LEASE_SECONDS, "renewTime",
                        MICROS.format(now)));
    }
}
