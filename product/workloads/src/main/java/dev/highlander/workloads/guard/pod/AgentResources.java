package dev.highlander.workloads.guard.pod;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The resources of agent and installer. They follow the pod's own containers, so that the pod passes the same quotas and stays Guaranteed. */
public final class AgentResources {
    private static final String CPU = "cpu";
    private static final String MEMORY = "memory";
    private static final Quantity MEMORY_LIMIT = new Quantity("128Mi");

    private AgentResources() {}

    /**
     * For a pod that is not guarded yet.
     *
     * @param withStore whether the agent loads the client of a shared store, which needs more memory
     */
    static ResourceRequirements byDefault(PodSpec pod, boolean withStore) {
        if (pod.getResources() != null && !pod.getResources().equals(new ResourceRequirements())) {
            return new ResourceRequirements(); // it shares the pod's, which its own could exceed
        }
        List<ResourceRequirements> own = Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .map(Container::getResources).map(given -> new ResourceRequirementsBuilder(given).build()).toList();
        Quantity memoryLimit = defaultMemoryLimit(withStore);
        ResourceRequirementsBuilder agent = new ResourceRequirementsBuilder().addToLimits(MEMORY, memoryLimit);
        if (own.stream().allMatch(given -> isGuaranteed(given, CPU) && isGuaranteed(given, MEMORY))) {
            return agent.addToLimits(CPU, new Quantity("100m")).addToRequests(CPU, new Quantity("100m"))
                    .addToRequests(MEMORY, memoryLimit).build();
        }
        // A quota on limits demands one of every container. Otherwise there is none, as throttling delays the agent's start.
        if (own.stream().allMatch(given -> given.getLimits().containsKey(CPU))) {
            agent.addToLimits(CPU, new Quantity("200m"));
        }
        return agent.addToRequests(CPU, new Quantity("50m"))
                .addToRequests(MEMORY, new Quantity(withStore ? "128Mi" : "64Mi")).build();
    }

    private static Quantity defaultMemoryLimit(boolean withStore) {
        return withStore ? new Quantity("256Mi") : MEMORY_LIMIT;
    }

    /**
     * Adds the agent's share to the pod-level memory limit of a pod that has just been guarded, so that the program keeps
     * its memory. A request that equals the limit rises with it, so that the pod stays Guaranteed.
     */
    public static void addToPodLimit(PodSpec guarded, boolean withStore) {
        Quantity own = memoryLimit(HelperPods.agentOf(guarded).getResources());
        Quantity share = own != null ? own : defaultMemoryLimit(withStore);
        Quantity limit = memoryLimit(guarded.getResources());
        if (limit == null || leavesRoom(guarded, limit, share)) {
            return;
        }
        Quantity raised = new Quantity(limit.getNumericalAmount().add(share.getNumericalAmount())
                .setScale(0, RoundingMode.CEILING).toPlainString());
        ResourceRequirementsBuilder resources = new ResourceRequirementsBuilder(guarded.getResources());
        Quantity request = guarded.getResources().getRequests().get(MEMORY);
        if (request != null && request.compareTo(limit) == 0) {
            resources.addToRequests(MEMORY, raised);
        }
        guarded.setResources(resources.addToLimits(MEMORY, raised).build());
    }

    /** For an injected or labelled pod with a memory limit of its own, which stays as its author wrote it. */
    public static Optional<String> sharedLimitWarning(PodSpec guarded) {
        Quantity limit = memoryLimit(guarded.getResources());
        if (limit == null || leavesRoom(guarded, limit, MEMORY_LIMIT)) {
            return Optional.empty();
        }
        return Optional.of("the guard's agent shares the pod's memory limit of " + limit
                + " (spec.resources.limits.memory), so a program that nearly fills it is OOMKilled; set it "
                + MEMORY_LIMIT + " above the sum of the containers' memory limits, and give each container one");
    }

    /** Whether the limits of the pod's own containers leave the agent its share of the pod's limit. */
    private static boolean leavesRoom(PodSpec guarded, Quantity limit, Quantity share) {
        BigDecimal left = limit.getNumericalAmount();
        for (Container container : PodContainers.all(guarded).toList()) {
            if (!PodContainers.OWN_CONTAINERS.contains(container.getName())) {
                left = left.subtract(
                        requireNonNullElse(memoryLimit(container.getResources()), limit).getNumericalAmount());
            }
        }
        return left.compareTo(share.getNumericalAmount()) >= 0;
    }

    private static @Nullable Quantity memoryLimit(@Nullable ResourceRequirements resources) {
        return resources == null ? null : resources.getLimits().get(MEMORY);
    }

    /** The defaults with the amounts that are given. A default gives way where it would put a request above its limit. */
    public static ResourceRequirements with(@Nullable ResourceRequirements defaults, ResourceAmounts amounts) {
        ResourceRequirements result = new ResourceRequirementsBuilder(defaults).build();
        result.setRequests(new TreeMap<>(result.getRequests()));
        result.setLimits(new TreeMap<>(result.getLimits()));
        override(result, CPU, amounts.cpuRequest(), amounts.cpuLimit());
        override(result, MEMORY, amounts.memoryRequest(), amounts.memoryLimit());
        return result;
    }

    private static void override(ResourceRequirements resources, String name, Optional<String> request,
            Optional<String> limit) {
        Map<String, Quantity> requests = resources.getRequests();
        Map<String, Quantity> limits = resources.getLimits();
        boolean guaranteed = isGuaranteed(resources, name);
        request.ifPresent(amount -> requests.put(name, new Quantity(amount)));
        limit.ifPresent(amount -> limits.put(name, new Quantity(amount)));
        Quantity low = requests.get(name);
        Quantity high = limits.get(name);
        if (low != null && high != null && request.isPresent() != limit.isPresent()
                && (guaranteed || low.compareTo(high) > 0)) {
            requests.put(name, request.isPresent() ? low : high);
            limits.put(name, request.isPresent() ? low : high);
        }
    }

    /** A missing request defaults to the limit. */
    private static boolean isGuaranteed(ResourceRequirements resources, String name) {
        Quantity limit = resources.getLimits().get(name);
        return limit != null && resources.getRequests().getOrDefault(name, limit).compareTo(limit) == 0;
    }
}
