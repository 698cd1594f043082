package dev.highlander.controlplane.node.pressure;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Ranks pods for node-pressure eviction, checks storage limits, and builds the kubelet's messages. Pure. */
public final class Evictions {
    /** The {@code status.reason} of an evicted pod. */
    public static final String REASON = "Evicted";
    /** The lowest critical priority, that of {@code system-cluster-critical}. */
    private static final int CRITICAL = 2_000_000_000;
    private static final List<String> UNITS = List.of("", "Ki", "Mi", "Gi", "Ti");
    private static final int STEP = 1024;

    private Evictions() {}

    /** Whether a pod is exempt from eviction, because it is static or has a critical priority. */
    public static boolean isCritical(Pod pod) {
        boolean fromFile = pod.getMetadata().getAnnotations() != null
                && pod.getMetadata().getAnnotations().containsKey("kubernetes.io/config.mirror");
        Integer priority = pod.getSpec().getPriority();
        return fromFile || (priority != null && priority >= CRITICAL);
    }

    /**
     * Returns the pod to evict first: pods above their requests come first, then lower priority, then the largest
     * excess.
     */
    public static Optional<PodUse> first(Signal signal, Collection<PodUse> uses) {
        return uses.stream().filter(use -> !isCritical(use.pod()))
                .min(Comparator.comparing((PodUse use) -> use.excess(signal) <= 0).thenComparingInt(PodUse::priority)
                        .thenComparing(Comparator.comparingLong((PodUse use) -> use.excess(signal)).reversed()));
    }

    /** Builds an evicted pod's status message. */
    public static String message(Signal signal, Pressure pressure, PodUse use) {
        StringBuilder text = new StringBuilder("The node was low on resource: ").append(signal.resource())
                .append(". ");
        Long least = pressure.lacking().get(signal);
        Reserve left = pressure.left().get(signal);
        if (least != null && left != null) {
            text.append("Threshold quantity: ").append(print(least)).append(", available: ")
                    .append(print(left.available())).append(". ");
        }
        for (Container container : use.pod().getSpec().getContainers()) {
            long used = use.containers().getOrDefault(container.getName(), 0L);
            long requested = PodUse.requested(container, signal);
            if (used > requested) {
                text.append("Container ").append(container.getName()).append(" was using ").append(print(used))
                        .append(", request is ").append(print(requested)).append(", has larger consumption of ")
                        .append(signal.resource()).append(". ");
            }
        }
        return text.toString();
    }

    /**
     * Returns why node pressure prevents a pod's admission, if it does. Memory pressure alone rejects only BestEffort
     * pods.
     */
    public static Optional<String> objection(Pod pod, Set<Signal> told) {
        boolean modest = !"BestEffort".equals(pod.getStatus() == null ? null : pod.getStatus().getQosClass());
        boolean memoryOnly = told.equals(Set.of(Signal.MEMORY));
        if (told.isEmpty() || isCritical(pod) || (memoryOnly && (modest || toleratesLackOfMemory(pod)))) {
            return Optional.empty();
        }
        return Optional.of("The node had condition: ["
                + told.stream().map(Signal::condition).sorted().collect(Collectors.joining(" ")) + "]. ");
    }

    private static boolean toleratesLackOfMemory(Pod pod) {
        List<Toleration> tolerations = pod.getSpec().getTolerations();
        return tolerations != null && tolerations.stream()
                .anyMatch(one -> (one.getKey() == null || one.getKey().isEmpty()
                        || one.getKey().equals("node.kubernetes.io/memory-pressure"))
                        && (one.getEffect() == null || one.getEffect().isEmpty()
                                || one.getEffect().equals("NoSchedule")));
    }

    /** Whether a pod has an ephemeral storage or emptyDir size limit to enforce. */
    public static boolean isBounded(Pod pod) {
        return volumes(pod).stream().anyMatch(volume -> sizeLimit(volume) != null) || pod.getSpec().getContainers()
                .stream().anyMatch(container -> PodUse.limited(container, Signal.DISK) > 0);
    }

    /** Returns the message for an exceeded volume, container or pod storage limit; empty if none is exceeded. */
    public static Optional<String> overrun(PodUse use) {
        for (Volume volume : volumes(use.pod())) {
            Quantity limit = sizeLimit(volume);
            if (limit != null && use.volumes().getOrDefault(volume.getName(), 0L) > Quantity.getAmountInBytes(limit)
                    .longValue()) {
                return Optional.of("Usage of EmptyDir volume \"" + volume.getName() + "\" exceeds the limit \"" + limit
                        + "\". ");
            }
        }
        long all = 0;
        for (Container container : use.pod().getSpec().getContainers()) {
            long limit = PodUse.limited(container, Signal.DISK);
            all += limit;
            if (limit > 0 && use.containers().getOrDefault(container.getName(), 0L) > limit) {
                return Optional.of("Container " + container.getName()
                        + " exceeded its local ephemeral storage limit \"" + print(limit) + "\". ");
            }
        }
        return all > 0 && use.total() > all
                ? Optional.of("Pod ephemeral local storage usage exceeds the total limit of containers " + print(all)
                        + ". ")
                : Optional.empty();
    }

    private static List<Volume> volumes(Pod pod) {
        return Objects.requireNonNullElse(pod.getSpec().getVolumes(), List.of());
    }

    private static @Nullable Quantity sizeLimit(Volume volume) {
        Quantity limit = volume.getEmptyDir() == null ? null : volume.getEmptyDir().getSizeLimit();
        return limit == null || Quantity.getAmountInBytes(limit).signum() == 0 ? null : limit;
    }

    /** As Kubernetes prints a quantity of bytes: in the largest unit in which it is whole. */
    static String print(long bytes) {
        long number = bytes;
        int unit = 0;
        while (number != 0 && number % STEP == 0 && unit < UNITS.size() - 1) {
            number /= STEP;
            unit++;
        }
        return number + UNITS.get(unit);
    }
}
