package dev.highlander.workloads.simulation;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.workloads.simulation.Machine.Trouble;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/** Kubernetes' node controller, taint manager, ReplicaSets, scheduler and volume attachments, and the election among Highlander's controllers. */
final class ControlPlane {
    private static final long NODE_GRACE_PERIOD = 50_000;
    private static final long NODE_CHECK = 5_000;
    private static final long FORCED_DETACH = 360_000;
    private static final long ELECTION = 15_000;

    private final Cluster cluster;
    private final List<Replica> replicas = new ArrayList<>();
    /** The controller manager restarts after an outage, and gives every node a new grace period. */
    private long startedAt;
    private Optional<ControllerPod> leader = Optional.empty();
    private long ledAt = Cluster.NEVER;

    /** One pod that is to exist, and its volume. Pods of a group prefer different nodes. */
    final class Replica {
        final String group;
        final Shape.Placement placement;
        /** Where its next pod lands, if a fault has chosen that. */
        Optional<Machine> nextNode = Optional.empty();
        private final long wantedFrom;
        private final Function<Replica, PodModel> factory;
        private Optional<Machine> attached = Optional.empty();
        private long usedAt;

        private Replica(String group, Shape.Placement placement, long wantedFrom, Function<Replica, PodModel> factory) {
            this.group = group;
            this.placement = placement;
            this.wantedFrom = wantedFrom;
            this.factory = factory;
        }

        boolean canMountOn(Machine node) {
            return attached.filter(other -> other != node).isEmpty();
        }

        private void tick() {
            List<PodModel> pods = cluster.pods.stream().filter(pod -> pod.replica == this).toList();
            if (cluster.now() >= wantedFrom && cluster.webhookOutages == 0
                    && pods.stream().allMatch(pod -> pod.deleted)) {
                cluster.pods.add(factory.apply(this));
                cluster.changes++;
            }
            if (placement == Shape.Placement.READ_WRITE_ONCE) {
                if (attached.filter(node -> pods.stream().anyMatch(pod -> pod.isOn(node) && !pod.removed))
                        .isPresent()) {
                    usedAt = cluster.now();
                }
                attached = attached.filter(node -> usedAt == cluster.now() || !(node.connected
                        || node.has(Trouble.OUT_OF_SERVICE) || cluster.now() - usedAt >= FORCED_DETACH))
                        .or(() -> pods.stream().filter(pod -> !pod.deleted).flatMap(pod -> pod.bound.stream())
                                .findFirst());
            }
        }
    }

    ControlPlane(Cluster cluster) {
        this.cluster = cluster;
        Shape shape = cluster.shape;
        for (int i = 0; shape.controller() && i < cluster.scenario.controllers(); i++) {
            replicas.add(new Replica("controller", Shape.Placement.FREE, 0, own -> new ControllerPod(cluster, own)));
        }
        replicas.add(new Replica("twin", shape.placement(), 0, own -> new PodModel(cluster, own)));
        long wantedFrom = 0;
        for (PodTemplateSpec template : shape.templates()) {
            replicas.add(new Replica("web", shape.placement(), wantedFrom,
                    own -> new GuardedPodModel(cluster, own, template)));
            wantedFrom += 10_000;
        }
    }

    Optional<ControllerPod> leader() {
        return leader;
    }

    void tick() {
        elect();
        if (cluster.apiOutages > 0) {
            startedAt = cluster.now();
        } else if (cluster.now() % 1000 == 0) {
            if (cluster.now() % NODE_CHECK == 0) {
                checkNodes();
            }
            cluster.pods.stream().filter(pod -> pod.bound.isPresent() && !pod.removed).forEach(this::evict);
            replicas.forEach(Replica::tick);
            cluster.pods.stream().filter(pod -> pod.bound.isEmpty() && !pod.isGated()).forEach(this::schedule);
            pauseWithoutController();
        }
    }

    /** The controllers have a store of their own, which a node without the API server does not reach either. */
    private void elect() {
        Predicate<ControllerPod> able = pod -> pod.runs() && !pod.node().has(Trouble.NO_API);
        leader = leader.filter(able);
        if (leader.isEmpty() && cluster.now() - ledAt >= ELECTION) {
            leader = cluster.controllers().filter(able).findFirst();
            leader.ifPresent(ControllerPod::beginTerm);
        }
        ledAt = leader.isPresent() ? cluster.now() : ledAt;
    }

    private void checkNodes() {
        cluster.nodes.stream().filter(node -> cluster.since(node.heartbeatAt, startedAt) > NODE_GRACE_PERIOD)
                .forEach(node -> node.setReady(false));
        boolean evicts = cluster.nodes.stream().anyMatch(node -> node.ready);
        cluster.nodes.forEach(node -> node.taintedAt = node.ready || !evicts
                ? OptionalLong.empty()
                : OptionalLong.of(node.taintedAt.orElse(cluster.now())));
    }

    private void evict(PodModel pod) {
        Machine node = pod.node();
        if (node.ready) {
            return;
        }
        pod.markUnready();
        if (node.has(Trouble.OUT_OF_SERVICE)) {
            pod.remove();
        } else if (!pod.deleted && cluster.now() - node.taintedAt.orElse(cluster.now()) >= pod.toleration()) {
            pod.evict();
        }
    }

    /** The program and its twin begin on the first node. */
    private void schedule(PodModel pod) {
        if (pod.replica.nextNode.isPresent()) {
            pod.bind(pod.replica.nextNode.get());
            pod.replica.nextNode = Optional.empty();
            return;
        }
        boolean first = pod.replica.placement == Shape.Placement.PINNED
                || (cluster.now() < 5000 && !(pod instanceof ControllerPod));
        List<Machine> nodes = new ArrayList<>(first ? cluster.nodes.subList(0, 1) : cluster.nodes);
        Collections.shuffle(nodes, cluster.random);
        nodes.stream().filter(node -> node.ready && !node.has(Trouble.OUT_OF_SERVICE))
                .min(Comparator.comparingLong(node -> (pod.avoids(node) ? 1 : 0) + cluster.pods.stream().filter(
                        other -> other.isOn(node) && !other.removed && other.replica.group.equals(pod.replica.group))
                        .count()))
                .ifPresent(pod::bind);
    }

    /** The CLI writes on the Lease. */
    private void pauseWithoutController() {
        String value = cluster.pauses > 0 ? "true" : "";
        if (!cluster.shape.controller() && !cluster.lease().get(Field.PAUSED).equals(value)) {
            Optional<LeaseRecord> _ = cluster.write(Shape.LEASE_NAME, cluster.lease().with(Field.PAUSED, value));
        }
    }
}
