package dev.highlander.controlplane.controllers.daemon;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A fake cluster with a DaemonSet, nodes, pods and a scheduler, but no controller. */
final class DaemonWorld {
    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final String THEN = "2026-01-02T03:04:00Z";

    final Map<String, Node> nodes = new TreeMap<>();
    final Map<String, Pod> pods = new TreeMap<>();
    DaemonSet set = new DaemonSetBuilder().withNewMetadata().withName("agent").withNamespace("default").withUid("set")
            .withGeneration(1L).endMetadata()
            .withNewSpec().withNewSelector().addToMatchLabels("app", "agent").endSelector()
            .withNewTemplate().withNewMetadata().addToLabels("app", "agent").endMetadata()
            .withNewSpec().addNewContainer().withName("main").withImage("1").endContainer().endSpec().endTemplate()
            .endSpec().build();
    private int made;

    DaemonWorld(String... names) {
        List.of(names).forEach(this::node);
    }

    DaemonWorld with(UnaryOperator<DaemonSetBuilder> change) {
        set = change.apply(new DaemonSetBuilder(set)).build();
        return this;
    }

    DaemonWorld image(String image) {
        return with(old -> old.editSpec().editTemplate().editSpec().editContainer(0).withImage(image).endContainer()
                .endSpec().endTemplate().endSpec());
    }

    DaemonWorld rolling(int maxSurge, int maxUnavailable) {
        return with(old -> old.editSpec().withNewUpdateStrategy().withType("RollingUpdate").withNewRollingUpdate()
                .withNewMaxSurge(maxSurge).withNewMaxUnavailable(maxUnavailable).endRollingUpdate().endUpdateStrategy()
                .endSpec());
    }

    void node(String name) {
        nodes.put(name, new NodeBuilder().withNewMetadata().withName(name).addToLabels("name", name).endMetadata()
                .withNewSpec().endSpec().build());
    }

    void taint(String name, String key, String effect) {
        nodes.computeIfPresent(name, (_, node) -> new NodeBuilder(node).editSpec().withTaints()
                .addNewTaint().withKey(key).withEffect(effect).endTaint().endSpec().build());
    }

    /** What the controller sees; a revision's hash is its image. */
    DaemonView look() {
        String hash = set.getSpec().getTemplate().getSpec().getContainers().getFirst().getImage();
        return DaemonView.of(set, hash, nodes.values(), pods.values(), NOW);
    }

    /** Runs one reconcile with all its writes. */
    List<String> turn() {
        DaemonPlan plan = DaemonPlan.of(look(), _ -> Duration.ZERO);
        plan.removals().forEach(removal -> delete(removal.pod().getMetadata().getName()));
        plan.nodes().forEach(this::create);
        List<String> texts = new ArrayList<>(plan.removals().stream()
                .map(removal -> removal.why() + " " + DaemonPods.node(removal.pod())).sorted().toList());
        texts.addAll(plan.nodes().stream().sorted().toList());
        return texts;
    }

    void create(String node) {
        String hash = look().hash();
        String name = "agent-" + made++;
        pods.put(name, new PodBuilder(DaemonPods.pod(set, hash, node)).editMetadata().withName(name).withUid(name)
                .withCreationTimestamp(NOW.plusSeconds(made).toString()).endMetadata()
                .withNewStatus().withPhase("Pending").endStatus().build());
    }

    void delete(String name) {
        change(name, pod -> pod.editMetadata().withDeletionTimestamp(THEN).endMetadata());
    }

    void bind(String name) {
        change(name, pod -> pod.editSpec().withNodeName(DaemonPods.node(pod.build())).endSpec());
    }

    void ready(String name, boolean ready) {
        change(name, pod -> pod.withNewStatus().withPhase("Running").addNewCondition().withType("Ready")
                .withStatus(ready ? "True" : "False").withLastTransitionTime(THEN).endCondition().endStatus());
    }

    void fail(String name) {
        change(name, pod -> pod.withNewStatus().withPhase("Failed").endStatus());
    }

    /** Completes a pod's termination. */
    void end(String name) {
        pods.computeIfPresent(name, (_, pod) -> pod.getMetadata().getDeletionTimestamp() == null ? pod : null);
    }

    /** Lets the scheduler and the nodes catch up. */
    void settle() {
        for (String name : List.copyOf(pods.keySet())) {
            end(name);
            bind(name);
            Pod pod = pods.get(name);
            if (pod != null && !PodStates.ended(pod)) {
                ready(name, true);
            }
        }
    }

    private void change(String name, UnaryOperator<PodBuilder> change) {
        pods.computeIfPresent(name, (_, pod) -> change.apply(new PodBuilder(pod)).build());
    }
}
