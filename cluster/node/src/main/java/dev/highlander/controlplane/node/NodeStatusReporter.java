package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.pressure.Signal;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartProblem;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.DaemonEndpoint;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.NodeDaemonEndpoints;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the Node, updates its status and renews its Lease. */
final class NodeStatusReporter {
    private static final Logger log = LoggerFactory.getLogger(NodeStatusReporter.class);
    private static final String LEASES = "kube-node-lease";
    private static final int LEASE_SECONDS = 40;
    private static final Duration RENEWAL = Duration.ofSeconds(10);
    /** How often the status is computed, and how often it is written even if unchanged. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration REPORT = Duration.ofMinutes(5);
    private static final Duration SHUTDOWN_REPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final int NOT_FOUND = 404;
    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;

    private final KubernetesClient client;
    private final NodeOptions options;
    private final ContainerRuntime runtime;
    private final MachineFacts facts;
    private final EvictionManager pressure;
    private final StartHealth starts;
    private final Events events;
    private final InstantSource clock;
    /** Used only by the status task. */
    private final ImageReport images;
    private volatile Map<String, Quantity> capacity = Map.of();
    private volatile boolean leaving;
    private final CountDownLatch shutdownReported = new CountDownLatch(1);
    /** When the status was last written. Used only by the status task. */
    private Instant reported = Instant.MIN;

    NodeStatusReporter(KubernetesClient client, NodeOptions options, ContainerRuntime runtime, MachineFacts facts,
            EvictionManager pressure, StartHealth starts, Events events, InstantSource clock) throws IOException {
        this.client = client;
        this.options = options;
        this.runtime = runtime;
        this.facts = facts;
        this.pressure = pressure;
        this.starts = starts;
        this.events = events;
        this.clock = clock;
        this.images = new ImageReport(options.name(), runtime::cachedImages);
        this.capacity = facts.capacity(options.pods());
    }

    /** Returns the node's capacity, all of which is allocatable. */
    Map<String, Quantity> capacity() {
        return capacity;
    }

    /** Registers the Node if it is missing, and writes its status if that has changed or is due. */
    Outcome reportStatus() throws IOException {
        Node node = client.nodes().withName(options.name()).get();
        if (node == null) {
            register();
            return Outcome.again(POLL_INTERVAL);
        }
        if (!holdsLabels(node)) {
            node = client.nodes().withName(options.name()).edit(this::withLabels);
        }
        boolean reportsShutdown = leaving;
        NodeStatus next = status(node);
        boolean changed = !withoutHeartbeats(next).equals(withoutHeartbeats(node.getStatus()));
        if (changed || Duration.between(reported, clock.instant()).compareTo(REPORT) >= 0) {
            client.nodes().resource(new NodeBuilder(node).withStatus(next).build()).updateStatus();
            reported = clock.instant();
            tellChanges(node, next.getConditions());
        }
        if (reportsShutdown) {
            shutdownReported.countDown();
        }
        return Outcome.again(POLL_INTERVAL);
    }

    /** Creates the Node with its status, because the scheduler cannot use a node without capacity. */
    private void register() throws IOException {
        Node fresh = new NodeBuilder().withNewMetadata().withName(options.name()).withLabels(labels()).endMetadata()
                .withNewSpec().endSpec().build();
        NodeStatus status = status(fresh);
        Node registered = client.nodes().resource(new NodeBuilder(fresh).withStatus(status).build()).create();
        reported = clock.instant();
        log.info("node {} registered", options.name());
        tellChanges(new NodeBuilder(registered).withStatus(null).build(), status.getConditions());
    }

    /** Records the kubelet's event for each changed condition. */
    private void tellChanges(Node before, List<NodeCondition> conditions) {
        List<NodeCondition> old = before.getStatus() == null || before.getStatus().getConditions() == null
                ? List.of()
                : before.getStatus().getConditions();
        for (NodeCondition condition : conditions) {
            boolean known = old.stream().anyMatch(was -> was.getType().equals(condition.getType())
                    && was.getStatus().equals(condition.getStatus()));
            if (!known && condition.getReason() != null && condition.getReason().startsWith("Kubelet")) {
                String news = condition.getReason().replace("Kubelet", "Node");
                events.normal(before, news, "Node " + options.name() + " status is now: " + news);
            }
        }
    }

    /** Reports the node as not ready from now on, because it is shutting down. */
    void leave() {
        leaving = true;
    }

    /** After {@link #leave}, waits a few seconds for the status to be written. */
    void awaitShutdownReport() throws InterruptedException {
        if (leaving && !shutdownReported.await(SHUTDOWN_REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            log.warn("node {} could not report its shutdown, and looks ready for up to a minute", options.name());
        }
    }

    /** Renews the node's Lease, creating it if necessary. */
    Outcome renewLease() {
        Lease lease = client.leases().inNamespace(LEASES).withName(options.name()).get();
        var now = clock.instant().truncatedTo(ChronoUnit.MICROS).atZone(ZoneOffset.UTC);
        if (lease != null) {
            client.leases().inNamespace(LEASES).resource(new LeaseBuilder(lease).editOrNewSpec()
                    .withHolderIdentity(options.name()).withLeaseDurationSeconds(LEASE_SECONDS).withRenewTime(now)
                    .endSpec().build())
                    .update();
            return Outcome.again(RENEWAL);
        }
        Node node = client.nodes().withName(options.name()).get();
        LeaseBuilder fresh = new LeaseBuilder().withNewMetadata().withName(options.name()).withNamespace(LEASES)
                .endMetadata()
                .withNewSpec().withHolderIdentity(options.name()).withLeaseDurationSeconds(LEASE_SECONDS)
                .withRenewTime(now)
                .endSpec();
        if (node != null) {
            fresh.editMetadata().withOwnerReferences(new OwnerReferenceBuilder().withApiVersion("v1").withKind("Node")
                    .withName(options.name()).withUid(node.getMetadata().getUid()).build()).endMetadata();
        }
        try {
            client.leases().inNamespace(LEASES).resource(fresh.build()).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != NOT_FOUND && e.getCode() != FORBIDDEN) {
                throw e;
            }
            createNamespace();
            client.leases().inNamespace(LEASES).resource(fresh.build()).create();
        }
        return Outcome.again(RENEWAL);
    }

    private void createNamespace() {
        try {
            client.namespaces()
                    .resource(new NamespaceBuilder().withNewMetadata().withName(LEASES).endMetadata().build()).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT && e.getCode() != FORBIDDEN) {
                throw e;
            }
        }
    }

    private NodeStatus status(Node node) throws IOException {
        capacity = facts.capacity(options.pods());
        NodeStatus shown = node.getStatus() == null ? new NodeStatus() : node.getStatus();
        List<NodeCondition> before = shown.getConditions() == null ? List.of() : shown.getConditions();
        boolean memory = pressure.tells(Signal.MEMORY);
        boolean disk = pressure.tells(Signal.DISK);
        List<NodeCondition> conditions = new ArrayList<>();
        conditions.add(condition(before, "MemoryPressure", memory,
                memory ? "KubeletHasInsufficientMemory" : "KubeletHasSufficientMemory",
                memory ? "node has insufficient memory available" : "node has sufficient memory available"));
        conditions.add(
                condition(before, "DiskPressure", disk, disk ? "KubeletHasDiskPressure" : "KubeletHasNoDiskPressure",
                        disk ? "node has disk pressure" : "node has no disk pressure"));
        conditions.add(condition(before, "PIDPressure", false, "KubeletHasSufficientPID",
                "node has sufficient PID available"));
        before.stream()
                .filter(condition -> !List
                        .of("MemoryPressure", "DiskPressure", "PIDPressure", "Ready", StartProblem.CONDITION)
                        .contains(condition.getType()))
                .forEach(conditions::add);
        String problem = runtime.runsHostPrograms() ? starts.problem() : "";
        if (!problem.isEmpty()) {
            conditions.add(condition(before, StartProblem.CONDITION, true, "CannotStart", problem));
        }
        conditions.add(leaving
                ? condition(before, "Ready", false, "KubeletNotReady", "node is shutting down")
                : condition(before, "Ready", true, "KubeletReady", "the node agent is posting ready status"));
        return new NodeStatusBuilder(shown)
                .withAddresses(
                        options.addresses(runtime).stream().map(address -> new NodeAddress(address, "InternalIP"))
                                .toList())
                .addToAddresses(new NodeAddress(options.name(), "Hostname"))
                .withCapacity(with(shown.getCapacity())).withAllocatable(with(shown.getAllocatable()))
                .withConditions(conditions).withImages(images.next(shown.getImages()))
                .withNodeInfo(facts.system(runtime.version(), options.version()))
                .withDaemonEndpoints(options.door() == 0
                        ? null
                        : new NodeDaemonEndpoints(new DaemonEndpoint(options.door())))
                .build();
    }

    /** Merges our capacity into the existing one, keeping extended resources that others have set. */
    private Map<String, Quantity> with(@Nullable Map<String, Quantity> before) {
        Map<String, Quantity> all = new TreeMap<>(before == null ? Map.of() : before);
        all.putAll(capacity);
        if (runtime.runsHostPrograms()) {
            runtime.programLimits().asResources()
                    .forEach((name, limit) -> all.put(name, new Quantity(limit.toString())));
        }
        return all;
    }

    private NodeCondition condition(List<NodeCondition> before, String type, boolean holds, String reason,
            String message) {
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        String status = holds ? "True" : "False";
        String since = before.stream().filter(old -> type.equals(old.getType()) && status.equals(old.getStatus()))
                .map(NodeCondition::getLastTransitionTime).filter(Objects::nonNull).findFirst().orElse(now);
        return new NodeConditionBuilder().withType(type).withStatus(status).withReason(reason).withMessage(message)
                .withLastHeartbeatTime(now).withLastTransitionTime(since).build();
    }

    private static NodeStatus withoutHeartbeats(@Nullable NodeStatus status) {
        if (status == null) {
            return new NodeStatus();
        }
        List<NodeCondition> conditions = status.getConditions() == null ? List.of() : status.getConditions();
        return new NodeStatusBuilder(status).withConditions(conditions.stream()
                .map(condition -> new NodeConditionBuilder(condition).withLastHeartbeatTime(null).build()).toList())
                .build();
    }

    private Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>(options.labels());
        labels.put("kubernetes.io/hostname", options.name());
        labels.put("kubernetes.io/os", "linux");
        labels.put("kubernetes.io/arch", MachineFacts.architecture());
        if (runtime.runsHostPrograms()) {
            labels.put(HostProgram.NODE_LABEL, "true");
            if (!runtime.lacks().contains(Lack.USERS)) {
                labels.put(HostProgram.LEASE_NODE_LABEL, "true");
            }
        }
        return labels;
    }

    private boolean holdsLabels(Node node) {
        Map<String, String> held = node.getMetadata().getLabels();
        return held != null && held.entrySet().containsAll(labels().entrySet())
                && Stream.of(HostProgram.NODE_LABEL, HostProgram.LEASE_NODE_LABEL, HostProgram.FAILOVER_NODE_LABEL)
                        .allMatch(label -> held.containsKey(label) == labels().containsKey(label));
    }

    private Node withLabels(Node node) {
        return new NodeBuilder(node).editMetadata().removeFromLabels(HostProgram.NODE_LABEL)
                .removeFromLabels(HostProgram.LEASE_NODE_LABEL).removeFromLabels(HostProgram.FAILOVER_NODE_LABEL)
                .addToLabels(labels())
                .endMetadata().build();
    }
}
