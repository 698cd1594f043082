package dev.highlander.workloads.guard.pod;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.host.ProgramLock;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.base.objects.PodContainers;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds agent and gate to a pod, and reads from a pod how it is guarded. */
public final class GuardedPod {
    /** The name of the agent's container. */
    public static final String AGENT = PodContainers.AGENT;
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
        Set<String> others = new HashSet<>();
        for (Container container : concat(pod.getInitContainers(), pod.getContainers())) {
            if (!container.getName().equals(main.getName())) {
                others.add(container.getName());
            }
        }
        int standbys = peers.isEmpty() && !settings.readyStandbys() ? 0 : 1;
        GuardShape shape = new GuardShape(standbys, false, List.of());
        PodTemplateSpec template = new PodTemplateSpec(new ObjectMeta(), pod);
        List<String> _ = GuardTemplate.applyTo(template, main, settings, shape, others, peers, Optional.empty());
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
        for (Container container : findOwnContainers(pod)) {
            container.setResources(AgentResources.with(container.getResources(), amounts));
        }
    }

    /** The annotations to put on a guarded pod that has these. They tell the cluster autoscaler that the guard's volumes hold no data. */
    public static Map<String, String> annotations(Map<String, String> present) {
        return GuardTemplate.autoscalerAnnotations(present);
    }

    /** Keeps a guarded pod that is not scheduled yet on nodes of the CPU architectures that the guard's image has, unless it selects one itself. */
    public static void requireArchitecture(PodSpec pod, List<String> architectures) {
        if (architectures.isEmpty() || !hasAgent(pod)
                || (pod.getNodeSelector() != null && pod.getNodeSelector().containsKey(ARCHITECTURE))) {
            return;
        }
        Affinity affinity = new AffinityBuilder(pod.getAffinity())
                .editOrNewNodeAffinity()
                .editOrNewRequiredDuringSchedulingIgnoredDuringExecution()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endNodeAffinity()
                .build();
        NodeSelector required = affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
        if (required.getNodeSelectorTerms().isEmpty()) {
            required.setNodeSelectorTerms(List.of(new NodeSelectorTerm()));
        }
        // A node has to match one of the terms.
        for (NodeSelectorTerm term : required.getNodeSelectorTerms()) {
            NodeSelectorRequirement supported = new NodeSelectorRequirement(ARCHITECTURE, "In", architectures);
            term.setMatchExpressions(concat(term.getMatchExpressions(), List.of(supported)));
        }
        pod.setAffinity(affinity);
    }

    /** Whether a pod's agent labels it while it is to get traffic. */
    public static boolean labelsHolder(PodSpec pod) {
        return findVariable(pod, Variable.GUARD_LABELS_HOLDER).isPresent();
    }

    /** Keeps the guarded pods of a Job that is to succeed once from repeating a run whose pod was lost after it had completed. */
    public static void completeOnce(PodSpec pod) {
        Container agent = findAgent(pod).orElse(null);
        if (agent != null) {
            String jobUid = "metadata.labels['batch.kubernetes.io/controller-uid']";
            EnvVar job = GuardTemplate.field(Variable.GUARD_JOB.name(), jobUid);
            agent.setEnv(concat(agent.getEnv(), List.of(job)));
        }
    }

    /** Whether a pod runs its program only with a Lease: through an agent, or as a host program with a lock. */
    public static boolean isGuarded(PodSpec pod) {
        return hasAgent(pod) || ProgramLock.isNeededBy(pod);
    }

    public static boolean hasAgent(PodSpec pod) {
        return findAgent(pod).isPresent();
    }

    /** The image of a pod's agent. */
    public static Optional<String> image(PodSpec pod) {
        return findAgent(pod).map(Container::getImage);
    }

    /** Gives a guarded pod's agent and installer another image. */
    public static void setImage(PodSpec pod, String image) {
        for (Container container : findOwnContainers(pod)) {
            container.setImage(image);
        }
    }

    /** The name of the Lease for which a pod's agent asks, or of its lock. */
    public static Optional<String> lease(Pod pod) {
        Optional<String> lease = findVariable(pod.getSpec(), Variable.GUARD_LEASE);
        return lease.map(name -> PodLayout.leaseName(name, pod.getMetadata().getName()))
                .or(() -> ProgramLock.of(pod.getSpec()).map(ProgramLock::name));
    }

    /** Whether a pod's agent refuses to start, because its StatefulSet was injected for another ordinal alone. */
    static boolean isExcludedOrdinal(Pod pod) {
        Optional<String> ordinal = findVariable(pod.getSpec(), Variable.GUARD_ORDINAL);
        return ordinal.isPresent() && !PodLayout.hasOrdinal(pod.getMetadata().getName(), ordinal.get());
    }

    /** The duration of that lease. */
    public static Optional<Duration> leaseDuration(Pod pod) {
        return findDuration(pod.getSpec(), Variable.GUARD_LEASE_MILLIS)
                .or(() -> ProgramLock.of(pod.getSpec()).map(ProgramLock::leaseDuration));
    }

    /** For how long witnesses may keep the pod's program running; zero if its agent uses none. */
    public static Duration outageTolerance(Pod pod) {
        return findDuration(pod.getSpec(), Variable.GUARD_OUTAGE_MILLIS)
                .or(() -> ProgramLock.of(pod.getSpec()).map(ProgramLock::outageTolerance)).orElse(Duration.ZERO);
    }

    /** Makes a pod that is not scheduled yet prefer other nodes than these. A requirement on a field takes one value, so the term has one for each. */
    public static void avoid(PodSpec pod, Collection<String> nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        List<NodeSelectorRequirement> elsewhere = nodes.stream()
                .sorted()
                .map(node -> new NodeSelectorRequirement("metadata.name", "NotIn", List.of(node)))
                .toList();
        pod.setAffinity(new AffinityBuilder(pod.getAffinity())
                .editOrNewNodeAffinity()
                .addNewPreferredDuringSchedulingIgnoredDuringExecution()
                .withWeight(100)
                .withNewPreference().withMatchFields(elsewhere).endPreference()
                .endPreferredDuringSchedulingIgnoredDuringExecution()
                .endNodeAffinity()
                .build());
    }

    private static Optional<Container> findAgent(@Nullable PodSpec pod) {
        if (pod == null) {
            return Optional.empty();
        }
        for (Container container : pod.getInitContainers()) {
            if (AGENT.equals(container.getName())) {
                return Optional.of(container);
            }
        }
        return Optional.empty();
    }

    /** The agent and the installer. */
    private static List<Container> findOwnContainers(PodSpec pod) {
        return pod.getInitContainers().stream()
                .filter(container -> PodContainers.OWN_CONTAINERS.contains(container.getName()))
                .toList();
    }

    private static Optional<String> findVariable(PodSpec pod, Variable variable) {
        Optional<Container> agent = findAgent(pod);
        if (agent.isEmpty()) {
            return Optional.empty();
        }
        for (EnvVar env : agent.get().getEnv()) {
            if (variable.name().equals(env.getName())) {
                return Optional.ofNullable(env.getValue());
            }
        }
        return Optional.empty();
    }

    private static Optional<Duration> findDuration(PodSpec pod, Variable variable) {
        String millis = findVariable(pod, variable).orElse("");
        if (!millis.matches("[0-9]{1,9}")) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofMillis(Long.parseLong(millis)));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Whether a guarded pod's agent runs, and its containers or one of its guarded init containers, so that it holds the lease or could take it. */
    public static boolean isAtGate(Pod pod) {
        if (!hasAgent(pod.getSpec()) || isExcludedOrdinal(pod) || pod.isMarkedForDeletion()
                || pod.getStatus() == null) {
            return false;
        }
        List<ContainerStatus> init = pod.getStatus().getInitContainerStatuses();
        for (ContainerStatus status : init) {
            if (AGENT.equals(status.getName()) && !runs(status)) {
                return false;
            }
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
