package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.Trial.Subject;
import dev.highlander.workloads.guard.failover.Switchover;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The guarded workloads of a run, on two nodes. A standby is never on its holder's node. */
final class GuardedWorkloads {
    static final List<String> NODES = List.of("node-1", "node-2");
    /** The workload kinds, assigned round-robin. A {@code +} adds a standby. */
    private static final List<String> MIX = List.of("Process+", "Service+", "Process", "Process+", "Service+",
            "Service",
            "Process+", "Service+", "Persistent", "Process+");

    private final ClusterView cluster;
    private final Witness witness;
    private final Duration lease;
    private final List<Workload> workloads = new ArrayList<>();
    private int version;

    record Workload(String name, Program program, boolean standby, HasMetadata resource) {
        Subject subject() {
            if (program.isHostile()) {
                return Subject.HOSTILE;
            }
            return standby ? Subject.STANDBY : Subject.NO_STANDBY;
        }
    }

    GuardedWorkloads(ClusterView cluster, Witness witness, Duration lease) {
        this.cluster = cluster;
        this.witness = witness;
        this.lease = lease;
    }

    /**
     * Creates workloads for a program, without waiting for them. A hostile program always gets a standby, since that
     * takes over soonest.
     */
    void create(Program program, int count, String image) throws ElectionException, InterruptedException {
        for (int i = 0; i < count; i++) {
            String mix = MIX.get(i % (program.isHostile() ? 2 : MIX.size()));
            String kind = mix.replace("+", "");
            String prefix = program.isHostile() ? program.id() : kind.toLowerCase(Locale.ROOT);
            create(prefix + "-" + (i + 1), program, kind, mix.endsWith("+"), image);
        }
    }

    void create(String name, Program program, String kind, boolean standby, String image)
            throws ElectionException, InterruptedException {
        witness.await("the controller to install its CRDs", () -> {
            APIResourceList list = cluster.client().getApiResources("highlander.plexobject.io/v1");
            return list != null
                    && list.getResources().stream().anyMatch(resource -> resource.getKind().equals("Workload" + kind));
        });
        String apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
                + " [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {witness: " + name + "}}}]}}";
        String template = program.isHostile()
                ? witness.template(name, image, program.container(name, lease))
                : witness.template(name, image);
        workloads.add(new Workload(name, program, standby, cluster.create("""
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s, labels: {highlander.plexobject.io/tenant: %s}}
                spec:
                  guard: {standbys: %s, leaseDuration: %ss}
                  gracePeriod: %ss
                  env: {VERSION: '0'}
                  template: %s
                  %s
                  %s
                """.formatted(kind, name, cluster.namespace(), standby ? 1 : 0, lease.toSeconds(),
                program.stopTime(lease).plusSeconds(5).toSeconds(), template,
                kind.equals("Process") ? "maxRestarts: -1" : "replicas: 1", standby ? apart : "")).getFirst()));
    }

    Duration lease() {
        return lease;
    }

    List<Workload> all() {
        return workloads;
    }

    /** The pod whose program has started last. */
    Pod holder(Workload workload) throws IOException {
        Optional<String> uid = witness.history(workload.name).latest().map(Instance::pod);
        return cluster.podsOf(workload.name).stream().filter(pod -> uid.equals(Optional.of(pod.getMetadata().getUid())))
                .findFirst().orElseThrow(() -> new IOException(workload.name + " has lost its pod without a fault"));
    }

    /** The uids of the other pods. */
    List<String> standbys(Workload workload) throws IOException {
        String holder = holder(workload).getMetadata().getUid();
        return cluster.podsOf(workload.name).stream().map(pod -> pod.getMetadata().getUid())
                .filter(uid -> !uid.equals(holder)).toList();
    }

    List<ProcessHandle> holdersAgents(List<Workload> some) throws IOException {
        List<String> uids = new ArrayList<>();
        for (Workload workload : some) {
            uids.add(holder(workload).getMetadata().getUid());
        }
        List<ProcessHandle> agents = Processes.agentsOf(uids);
        if (agents.size() != some.size()) {
            throw new IOException("found " + agents.size() + " agent processes for " + some.size() + " holders");
        }
        return agents;
    }

    void update() {
        version++;
        workloads.forEach(workload -> cluster.client().resource(workload.resource).patch(ClusterView.MERGE,
                "{\"spec\":{\"env\":{\"VERSION\":\"" + version + "\"}}}"));
    }

    /** Moves all holders to the node that has most of them, and returns it. */
    String gather() throws IOException, ElectionException, InterruptedException {
        boolean first = workloads.stream().filter(workload -> runsOn(workload, NODES.getFirst())).count()
                * 2 >= workloads.size();
        String node = NODES.get(first ? 0 : 1);
        String other = NODES.get(first ? 1 : 0);
        List<Workload> elsewhere = workloads.stream().filter(workload -> !runsOn(workload, node)).toList();
        cluster.cordon(other, true);
        for (Workload workload : elsewhere) {
            cluster.client().resource(holder(workload)).delete();
        }
        witness.await("all holders to be on " + node, () -> workloads.stream().allMatch(each -> runsOn(each, node)));
        cluster.cordon(other, false);
        awaitRecovery();
        return node;
    }

    /** Waits until both nodes are ready, every program runs in its newest version, and every standby asks for its lease. */
    void awaitRecovery() throws ElectionException, InterruptedException {
        for (Workload workload : workloads) {
            witness.await(workload.name + " to run with all its pods", () -> hasRecovered(workload));
        }
        witness.await("the nodes and all workloads at once",
                () -> workloads.stream().allMatch(this::hasRecovered) && NODES.stream().allMatch(cluster::isReady));
    }

    /** Waits until every Lease lists exactly the running controller and the standby as witnesses. */
    void awaitWitnesses() throws IOException, ElectionException, InterruptedException {
        for (Workload workload : workloads) {
            Pod holder = holder(workload);
            List<String> standbys = standbys(workload);
            witness.await("the witnesses of " + workload.name, () -> cluster.leaseOf(holder)
                    .filter(found -> found.witnesses().size() == standbys.size() + 1
                            && found.offers().containsAll(found.witnesses())
                            && found.witnesses().stream().map(listed -> listed.place()).toList().containsAll(standbys))
                    .isPresent());
        }
    }

    void delete() throws ElectionException, InterruptedException {
        workloads.forEach(workload -> cluster.client().resource(workload.resource).delete());
        witness.await("the workloads to be deleted", () -> workloads.stream().allMatch(
                workload -> cluster.podsOf(workload.name).isEmpty()
                        && cluster.client().resource(workload.resource).get() == null));
    }

    private boolean runsOn(Workload workload, String node) {
        return witness.running(workload.name).filter(instance -> instance.node().equals(node)).isPresent();
    }

    private boolean hasRecovered(Workload workload) {
        List<Pod> pods = cluster.podsOf(workload.name);
        Optional<String> holder = witness.running(workload.name).map(Instance::pod);
        return pods.size() == (workload.standby ? 2 : 1)
                && (!workload.program.isHostile()
                        || holder.filter(uid -> witness.isReady(workload.name, uid)).isPresent())
                && pods.stream().anyMatch(pod -> holder.equals(Optional.of(pod.getMetadata().getUid())))
                && pods.stream().allMatch(pod -> Switchover.isAtGate(pod) && isCurrent(pod));
    }

    private boolean isCurrent(Pod pod) {
        return pod.getSpec().getContainers().getFirst().getEnv().stream().anyMatch(
                variable -> variable.getName().equals("VERSION")
                        && variable.getValue().equals(Integer.toString(version)));
    }
}
