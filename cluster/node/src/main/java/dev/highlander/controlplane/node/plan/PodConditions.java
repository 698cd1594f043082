package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.pressure.Evictions;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the pod conditions that the node owns, in the kubelet's order, and preserves all others. */
final class PodConditions {
    /** The condition that lists requested features that the machine lacks. Present only if there are any. */
    static final String COMPLETE = "highlander.plexobject.io/RuntimeComplete";

    /** The condition that tells controllers that a disruption, not the pod itself, caused its failure. */
    private static final String DISRUPTION = "DisruptionTarget";

    private static final Set<String> OWN = Set.of("PodReadyToStartContainers", "Initialized", "Ready",
            "ContainersReady",
            COMPLETE, DISRUPTION);

    private final PodView view;
    private final Lifecycle lifecycle;
    private final List<PodCondition> before;

    PodConditions(PodView view, Lifecycle lifecycle) {
        this.view = view;
        this.lifecycle = lifecycle;
        this.before = view.pod().getStatus() == null || view.pod().getStatus().getConditions() == null
                ? List.of()
                : view.pod().getStatus().getConditions();
    }

    /** A condition without its times. */
    private record Verdict(boolean holds, @Nullable String reason, @Nullable String message) {
        static final Verdict HOLDS = new Verdict(true, null, null);
    }

    List<PodCondition> conditions(String phase, List<ContainerStatus> inits, List<ContainerStatus> mains) {
        List<PodCondition> all = new ArrayList<>();
        boolean terminal = phase.equals("Succeeded") || phase.equals("Failed");
        Verdict containersReady = containersReady(phase, inits, mains);
        all.add(condition("PodReadyToStartContainers", new Verdict(view.prepared() && !terminal, null, null)));
        all.add(condition("Initialized", initialized(phase, inits)));
        all.add(condition("Ready", containersReady.holds() ? gates() : containersReady));
        all.add(condition("ContainersReady", containersReady));
        view.refusal().filter(why -> why.reason().equals(Evictions.REASON) || why.reason().equals(PodView.TERMINATED))
                .ifPresentOrElse(
                        why -> all.add(condition(DISRUPTION, new Verdict(true, "TerminationByKubelet", why.message()))),
                        () -> find(DISRUPTION).ifPresent(all::add));
        before.stream().filter(condition -> !OWN.contains(condition.getType())).forEach(all::add);
        if (!view.lacks().isEmpty()) {
            all.add(condition(COMPLETE, new Verdict(false, "MachineLacksFeatures", view.lacks())));
        }
        return all;
    }

    private Verdict initialized(String phase, List<ContainerStatus> inits) {
        if (phase.equals("Succeeded")) {
            return new Verdict(true, "PodCompleted", null);
        }
        if (lifecycle.initialized()) {
            return Verdict.HOLDS;
        }
        return new Verdict(false, "ContainersNotInitialized", "containers with incomplete status: " + names(inits));
    }

    private Verdict containersReady(String phase, List<ContainerStatus> inits, List<ContainerStatus> mains) {
        if (phase.equals("Succeeded")) {
            return new Verdict(false, "PodCompleted", null);
        }
        if (phase.equals("Failed")) {
            return new Verdict(false, "PodFailed", null);
        }
        List<ContainerStatus> counted = new ArrayList<>();
        for (int i = 0; i < inits.size(); i++) {
            if (Lifecycle.sidecar(lifecycle.inits().get(i))) {
                counted.add(inits.get(i));
            }
        }
        counted.addAll(mains);
        return counted.stream().allMatch(ContainerStatus::getReady)
                ? Verdict.HOLDS
                : new Verdict(false, "ContainersNotReady", "containers with unready status: " + names(counted));
    }

    /** Evaluates the pod's readiness gates. */
    private Verdict gates() {
        List<PodReadinessGate> gates = view.pod().getSpec().getReadinessGates();
        for (PodReadinessGate gate : gates == null ? List.<PodReadinessGate>of() : gates) {
            Optional<PodCondition> found = find(gate.getConditionType());
            if (found.isEmpty() || !"True".equals(found.get().getStatus())) {
                return new Verdict(false, "ReadinessGatesNotReady", "corresponding condition of pod readiness gate \""
                        + gate.getConditionType() + "\" " + (found.isEmpty() ? "does not exist." : "is not \"True\"."));
            }
        }
        return Verdict.HOLDS;
    }

    private PodCondition condition(String type, Verdict verdict) {
        String status = verdict.holds() ? "True" : "False";
        Optional<PodCondition> old = find(type);
        String since = old.filter(condition -> status.equals(condition.getStatus()))
                .map(PodCondition::getLastTransitionTime)
                .orElseGet(() -> PodStatuses.time(view.now()));
        PodCondition condition = new PodCondition();
        condition.setType(type);
        condition.setObservedGeneration(view.pod().getMetadata().getGeneration());
        condition.setStatus(status);
        condition.setReason(verdict.reason());
        condition.setMessage(verdict.message());
        condition.setLastTransitionTime(since);
        return condition;
    }

    private Optional<PodCondition> find(String type) {
        for (PodCondition condition : before) {
            if (Objects.equals(type, condition.getType())) {
                return Optional.of(condition);
            }
        }
        return Optional.empty();
    }

    private static String names(List<ContainerStatus> statuses) {
        return statuses.stream().filter(status -> !status.getReady()).map(ContainerStatus::getName)
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
