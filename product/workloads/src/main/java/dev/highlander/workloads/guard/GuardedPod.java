package dev.highlander.workloads.guard;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.guard.internal.GuardShape;
import dev.highlander.workloads.internal.guard.pod.AgentResources;
import dev.highlander.workloads.internal.guard.pod.GatedProbes;
import dev.highlander.workloads.internal.guard.pod.GuardTemplate;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds agent and gate to a pod, and reads from a pod how it is guarded. */
public final class GuardedPod {
    /** The name of the agent's container. */
    public static final String AGENT = GuardTemplate.AGENT;
    private static final String ARCHITECTURE = "kubernetes.io/arch";
    private static final int SECONDS_TO_NOTICE_EXIT = 5;

    private GuardedPod() {}

    /**
     * Guards one container of a pod, in place. The others are passive.
     *
     * @param main its container that is to be guarded; has a command
     * @param peers the labels of the pods that share its lease, which should run on other nodes; empty if it has no standbys
     */
    public static void applyTo(PodSpec pod, Container main, GuardSettings settings, Map<String, String> peers) {
        Set<String> others = Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .map(Container::getName).filter(name -> !name.equals(main.getName())).collect(Collectors.toSet());
        List<String> _ = GuardTemplate.applyTo(new PodTemplateSpec(new ObjectMeta(), pod), main, settings,
                new GuardShape(peers.isEmpty() && !settings.readyStandbys() ? 0 : 1, false, List.of()), others, peers,
                Optional.empty());
    }

    /**
     * Makes a guarded pod of a new revision ask for the lease while an old pod still exists, which takes it back if the new program fails. Pods whose
     * standbys are ready do so anyway; others need it in a rolling update with a surge.
     */
    public static void handOverInUpdates(PodSpec pod, Container main) {
        GuardTemplate.allowHandOver(pod, main);
    }

    /**
     * How long a pod without standbys must have been ready before a rollout may count it. A container without probes is ready as soon as its gate runs,
     * even if the program then cannot be started.
     *
     * @param main not guarded yet
     */
    public static int minReadySeconds(Container main) {
        return GatedProbes.startTimeout(main).isPresent() ? 0 : SECONDS_TO_NOTICE_EXIT;
    }

    /** Overrides those resources of a guarded pod's agent and installer that are given. */
    public static void setResources(PodSpec pod, ResourceAmounts amounts) {
        pod.getInitContainers().stream().filter(container -> GuardTemplate.OWN_CONTAINERS.contains(container.getName()))
                .forEach(container -> container.setResources(AgentResources.with(container.getResources(), amounts)));
    }

    /** The annotations to put on a guarded pod that has these. They tell the cluster autoscaler that the guard's volumes hold no data. */
    public static Map<String, String> annotations(Map<String, String> present) {
        return GuardTemplate.autoscalerAnnotations(present);
    }

    /** Keeps a guarded pod that is not scheduled yet on nodes of the CPU architectures that the guard's image has, unless it selects one itself. */
    public static void requireArchitecture(PodSpec pod, List<String> architectures) {
        if (architectures.isEmpty() || !isGuarded(pod)
                || (pod.getNodeSelector() != null && pod.getNodeSelector().containsKey(ARCHITECTURE))) {
            return;
        }
        Affinity affinity = new AffinityBuilder(pod.getAffinity()).editOrNewNodeAffinity()
                .editOrNewRequiredDuringSchedulingIgnoredDuringExecution()
                .endRequiredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().build();
        NodeSelector required = affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
        if (required.getNodeSelectorTerms().isEmpty()) {
            required.setNodeSelectorTerms(List.of(new NodeSelectorTerm()));
        }
        // A node has to match one of the terms.
        required.getNodeSelectorTerms().forEach(term -> term.setMatchExpressions(concat(term.getMatchExpressions(),
                List.of(new NodeSelectorRequirement(ARCHITECTURE, "In", architectures)))));
        pod.setAffinity(affinity);
    }

    /** Whether a pod's agent labels it while it is to get traffic. */
    public static boolean labelsHolder(PodSpec pod) {
        return variable(pod, Variable.GUARD_LABELS_HOLDER).isPresent();
    }

    /** Keeps the guarded pods of a Job that is to succeed once from repeating a run whose pod was lost after it had completed. */
    public static void completeOnce(PodSpec pod) {
        agentOf(pod).ifPresent(agent -> agent.setEnv(concat(agent.getEnv(), List
                .of(GuardTemplate.field(Variable.GUARD_JOB.name(),
                        "metadata.labels['batch.kubernetes.io/controller-uid']")))));
    }

    /** Whether a pod has an agent. */
    public static boolean isGuarded(PodSpec pod) {
        return agentOf(pod).isPresent();
    }

    /** The image of a pod's agent. */
    public static Optional<String> image(PodSpec pod) {
        return agentOf(pod).map(Container::getImage);
    }

    /** Gives a guarded pod's agent and installer another image. */
    public static void setImage(PodSpec pod, String image) {
        pod.getInitContainers().stream().filter(container -> GuardTemplate.OWN_CONTAINERS.contains(container.getName()))
                .forEach(container -> container.setImage(image));
    }

    /** The name of the Lease for which a pod's agent asks. */
    public static Optional<String> lease(Pod pod) {
        return variable(pod.getSpec(), Variable.GUARD_LEASE)
                .map(lease -> PodLayout.leaseName(lease, pod.getMetadata().getName()));
    }

    /** Whether a pod's agent refuses to start, because its StatefulSet was injected for another ordinal alone. */
    static boolean isExcludedOrdinal(Pod pod) {
        return variable(pod.getSpec(), Variable.GUARD_ORDINAL)
                .filter(ordinal -> !PodLayout.hasOrdinal(pod.getMetadata().getName(), ordinal)).isPresent();
    }

    /** The duration of that lease. */
    public static Optional<Duration> leaseDuration(Pod pod) {
        return variable(pod.getSpec(), Variable.GUARD_LEASE_MILLIS).filter(text -> text.matches("[0-9]{1,9}"))
                .map(text -> Duration.ofMillis(Long.parseLong(text)));
    }

    /** For how long witnesses may keep the pod's program running; zero if its agent uses none. */
    public static Duration outageTolerance(Pod pod) {
        return variable(pod.getSpec(), Variable.GUARD_OUTAGE_MILLIS).filter(text -> text.matches("[0-9]{1,9}"))
                .map(text -> Duration.ofMillis(Long.parseLong(text))).orElse(Duration.ZERO);
    }

    /** Makes a pod that is not scheduled yet prefer other nodes than these. A requirement on a field takes one value, so the term has one for each. */
    public static void avoid(PodSpec pod, Collection<String> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        pod.setAffinity(new AffinityBuilder(pod.getAffinity()).editOrNewNodeAffinity()
                .addNewPreferredDuringSchedulingIgnoredDuringExecution().withWeight(100).withNewPreference()
                .withMatchFields(nodes.stream().sorted()
                        .map(node -> new NodeSelectorRequirement("metadata.name", "NotIn", List.of(node))).toList())
                .endPreference().endPreferredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().build());
    }

    private static Optional<Container> agentOf(PodSpec pod) {
        return Stream.ofNullable(pod).flatMap(spec -> spec.getInitContainers().stream())
                .filter(container -> AGENT.equals(container.getName())).findFirst();
    }

    private static Optional<String> variable(PodSpec pod, Variable variable) {
        return agentOf(pod).flatMap(
                agent -> agent.getEnv().stream().filter(env -> variable.name().equals(env.getName())).findFirst())
                .map(EnvVar::getValue);
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Whether a guarded pod's agent runs, and its containers or one of its guarded init containers, so that it holds the lease or could take it. */
    public static boolean isAtGate(Pod pod) {
        if (!isGuarded(pod.getSpec()) || isExcludedOrdinal(pod) || pod.isMarkedForDeletion()
                || pod.getStatus() == null) {
            return false;
        }
        List<ContainerStatus> init = pod.getStatus().getInitContainerStatuses();
        if (!init.stream().filter(status -> AGENT.equals(status.getName())).allMatch(GuardedPod::runs)) {
            return false;
        }
        if ("Pending".equals(pod.getStatus().getPhase())) {
            List<String> guarded = PodContainers.of(pod.getMetadata(), pod.getSpec()).guarded();
            return init.stream().anyMatch(status -> runs(status) && guarded.contains(status.getName()));
        }
        return "Running".equals(pod.getStatus().getPhase())
                && pod.getStatus().getContainerStatuses().stream().allMatch(GuardedPod::runs);
    }

    private static boolean runs(ContainerStatus status) {
        return status.getState() != null && status.getState().getRunning() != null;
    }
}
