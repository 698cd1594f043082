package dev.highlander.server.servers;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.ServerControl;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartClaim;
import dev.highlander.host.StartProblem;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.SpareCapacity;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@code highlander servers} on Nodes and pods. A drain cordons the Node, and deletes its workers' pods with their grace period, so each
 * replacement waits for its predecessor as after a restart. It works on any server, because its only state is on the Node: the pods that the drain has to move.
 *
 * @param self this server's node
 * @param paused whether a workload is paused, in which case its pod would not be replaced
 */
public record ServerMaintenance(KubernetesClient client, String self, ClockOffsets clocks,
        Predicate<WorkloadKey> paused) implements ServerControl {
    private static final Logger LOG = LoggerFactory.getLogger(ServerMaintenance.class);
    private static final int MAX_ATTEMPTS = 5;
    /**
     * The uids of the workers' pods that a drain has found on its Node. Only these are moved, so {@code kubectl cordon} stops
     * nothing, and a replacement that ignores the cordon is not stopped again and again.
     */
    private static final String DRAINED_PODS = "highlander.plexobject.io/drained-pods";

    @Override
    public List<Server> list() {
        return call(() -> {
            List<Node> nodes = client.nodes().list().getItems();
            Map<String, List<Pod>> pods = new HashMap<>();
            for (Node node : nodes) {
                pods.put(node.getMetadata().getName(), activePods(node.getMetadata().getName()));
            }
            return nodes.stream().map(node -> server(node, nodes, pods)).sorted(Comparator.comparing(Server::name))
                    .toList();
        });
    }

    @Override
    public List<String> stopBlockers() {
        return call(new StopCheck(client, PeerServers::connects, new UdpNetwork())::blockers);
    }

    @Override
    public String drain(String name) {
        return call(() -> {
            // First, so that no pod arrives after the list.
            cordon(name, true, "");
            List<String> workers = activePods(name).stream().filter(pod -> runName(pod).isEmpty())
                    .map(pod -> pod.getMetadata().getUid()).toList();
            Node node = cordon(name, true, String.join(",", workers));
            List<Node> nodes = client.nodes().list().getItems();
            moveWorkers(node, nodes);
            boolean noneLeft = nodes.stream()
                    .noneMatch(other -> readyStatus(other).equals("True") && !isUnschedulable(other));
            return "server " + name + " starts no more programs until `highlander servers resume " + name + "`"
                    + (noneLeft ? ". Warning: no other server is ready, so no run starts anywhere" : "");
        });
    }

    @Override
    public void continueDrains() {
        List<Node> nodes = client.nodes().list().getItems();
        for (Node node : nodes) {
            if (drainedPods(node).isEmpty()) {
                continue;
            }
            try {
                if (isUnschedulable(node)) {
                    moveWorkers(node, nodes);
                } else {
                    // `kubectl uncordon` has ended the drain.
                    node.getMetadata().getAnnotations().remove(DRAINED_PODS);
                    client.resource(node).update();
                }
            } catch (KubernetesClientException e) {
                if (!ApiErrors.isConflict(e)) {
                    throw e;
                }
                LOG.debug("drain is continued later, as an object has just changed", e);
            }
        }
    }

    private void moveWorkers(Node node, List<Node> nodes) {
        for (Pod pod : activePods(node.getMetadata().getName())) {
            if (!pod.isMarkedForDeletion() && drainedPods(node).contains(pod.getMetadata().getUid())
                    && whyItStays(pod, nodes).isEmpty()) {
                // Its replacement may have the same name.
                client.resource(pod).lockResourceVersion(pod.getMetadata().getResourceVersion()).delete();
            }
        }
    }

    @Override
    public String resume(String name) {
        return call(() -> {
            cordon(name, false, "");
            return "server " + name + " may start programs again; those that have moved stay where they are";
        });
    }

    @Override
    public String remove(String name, boolean confirmedOff) {
        return call(() -> {
            Node node = client.nodes().withName(name).require();
            if (name.equals(self) || readyStatus(node).equals("True")) {
                throw new RefusedException("server " + name
                        + " is running, or was less than a minute ago. Drain it, run"
                        + " `systemctl disable --now highlander-up` on it, and then remove it from another server");
            }
            if (!confirmedOff && !(isUnschedulable(node) && activePods(name).isEmpty())) {
                throw new RefusedException("server " + name
                        + " may still be on and running its programs, for example behind a broken network."
                        + " Removing it starts them on other servers, so those without `failover` could run twice at once."
                        + " Make sure that it is off, and then add --confirm-off");
            }
            UnclaimedRuns.takeBack(client, node, activePods(name));
            // Fails if the server has reported in the meantime.
            client.resource(node).lockResourceVersion(node.getMetadata().getResourceVersion()).delete();
            LOG.info("server removed name={}", name);
            releaseWorkers(name);
            return "server " + name
                    + " is removed; a program that may run only there waits until you change its `server`"
                    + (ServerReports.leavesOnlyOutdated(node, client.nodes().list().getItems())
                            ? ". Warning: no remaining server has the files of the saved workloads. Deploy them again, or the outdated files win at the next start"
                            : "");
        });
    }

    @Override
    public String removeAndForceFailover(String name) {
        // Read first, so that an epoch which the server begins after its removal is never forced.
        ServerLeases leases = call(() -> ServerLeases.read(client, name));
        if (call(() -> client.nodes().withName(name).get() != null)) {
            return remove(name, true) + ". " + leases.force();
        }
        if (leases.isEmpty()) {
            throw new RefusedException("no server is called " + name
                    + ", and no lease is held by a removed one of that name; `highlander servers` lists the servers");
        }
        return "server " + name + " was removed before. " + leases.force();
    }

    /** Spares the workers without {@code failover} the minute after which the pod collector would remove their pods. */
    private void releaseWorkers(String removed) {
        try {
            for (Pod pod : activePods(removed)) {
                if (new MarkedObject(pod).workload().isPresent() && runName(pod).isEmpty()
                        && HostProgram.isIn(pod.getSpec()) && !StartClaim.isRequired(pod)) {
                    // Its replacement may have the same name.
                    client.raw(ObjectName.of(pod).path(), "DELETE",
                            new DeleteOptionsBuilder().withGracePeriodSeconds(0L)
                                    .withNewPreconditions().withUid(pod.getMetadata().getUid()).endPreconditions()
                                    .build());
                }
            }
        } catch (KubernetesClientException e) {
            LOG.info("workers of a removed server are left to the pod collector name={} error=\"{}\"", removed,
                    ApiErrors.message(e));
        }
    }

    private Server server(Node node, List<Node> nodes, Map<String, List<Pod>> pods) {
        String name = node.getMetadata().getName();
        List<Program> programs = pods.getOrDefault(name, List.of()).stream().map(pod -> program(pod, node, nodes))
                .toList();
        Optional<Long> offset = name.equals(self) ? Optional.of(0L) : clocks.of(name).map(Duration::toMillis);
        return new Server(name, name.equals(self), state(node, programs), isUnschedulable(node), version(node), offset,
                programs, readyStatus(node).equals("True") ? StartProblem.of(node) : "",
                SpareCapacity.shortage(name, nodes, pods));
    }

    private static State state(Node node, List<Program> programs) {
        String ready = readyStatus(node);
        if (!ready.equals("True")) {
            return ready.equals("False") ? State.Stopped : State.Unreachable;
        }
        if (!isUnschedulable(node)) {
            return State.Ready;
        }
        return programs.stream().anyMatch(program -> program.staysBecause().isEmpty()) ? State.Draining : State.Drained;
    }

    private Program program(Pod pod, Node node, List<Node> nodes) {
        String run = runName(pod);
        boolean stopping = pod.isMarkedForDeletion();
        String stays = run.isEmpty() && !stopping ? whyItStays(pod, nodes) : "";
        if (run.isEmpty() && !stopping && stays.isEmpty() && isUnschedulable(node)
                && !drainedPods(node).contains(pod.getMetadata().getUid())) {
            stays = "the server was only cordoned, or drained before it started; drain the server to move it";
        }
        return new Program(pod.getMetadata().getNamespace(), programName(pod), run, stopping, stays);
    }

    static String programName(Pod pod) {
        return new MarkedObject(pod).workload().map(WorkloadKey::name).orElse(pod.getMetadata().getName());
    }

    /** Empty if the worker would start on another server. */
    private String whyItStays(Pod pod, List<Node> nodes) {
        WorkloadKey workload = new MarkedObject(pod).workload().orElse(null);
        if (workload == null && pod.getMetadata().getOwnerReferences().isEmpty()) {
            return "nothing would start it again";
        }
        if (workload != null && paused.test(workload)) {
            return "it is paused";
        }
        if (pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getPersistentVolumeClaim() != null)) {
            return "its volume is on this server";
        }
        return NodeFit.othersAccepting(pod, nodes).isEmpty() ? "no other server may run it" : "";
    }

    /** Empty for a worker. A run that is retried has several Jobs, but one name. */
    private String runName(Pod pod) {
        for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
            if ("Job".equals(owner.getKind())) {
                Job job = client.resources(Job.class).inNamespace(pod.getMetadata().getNamespace())
                        .withName(owner.getName()).get();
                return job == null ? owner.getName() : new Run(job).recorded().name();
            }
        }
        return "";
    }

    private List<Pod> activePods(String node) {
        return client.pods().inAnyNamespace().withField("spec.nodeName", node).list().getItems().stream()
                .filter(pod -> !new PodFacts(pod).ended()).toList();
    }

    private Node cordon(String name, boolean unschedulable, String drainedPods) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/spec").put("unschedulable", unschedulable);
        patch.withObject("/metadata/annotations").put(DRAINED_PODS, drainedPods.isEmpty() ? null : drainedPods);
        return client.nodes().withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
    }

    private static List<String> drainedPods(Node node) {
        String uids = new MarkedObject(node).annotation(DRAINED_PODS);
        return uids.isEmpty() ? List.of() : List.of(uids.split(",", -1));
    }

    private static boolean isUnschedulable(Node node) {
        return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    }

    static String readyStatus(Node node) {
        for (NodeCondition condition : requireNonNullElse(node.getStatus(), new NodeStatus()).getConditions()) {
            if (condition.getType().equals("Ready")) {
                return condition.getStatus();
            }
        }
        return "Unknown";
    }

    /** The end of {@code Nodes.VERSION}. */
    private static String version(Node node) {
        if (node.getStatus() == null || node.getStatus().getNodeInfo() == null) {
            return "";
        }
        return requireNonNullElse(node.getStatus().getNodeInfo().getKubeletVersion(), "")
                .replaceFirst(".*\\+highlander-", "");
    }

    /** Repeats an operation whose objects have changed since it read them. */
    private static <T> T call(Supplier<T> operation) {
        for (int attempt = 1;; attempt++) {
            try {
                return operation.get();
            } catch (KubernetesClientException e) {
                if (!ApiErrors.isConflict(e) || attempt == MAX_ATTEMPTS) {
                    throw new RefusedException("cannot read or change the servers: " + ApiErrors.message(e));
                }
            }
        }
    }
}
