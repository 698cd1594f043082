package dev.highlander.workloads.base.objects;

import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How far the cluster's controllers have come with a Deployment or StatefulSet.
 *
 * @param seen whether they speak of what is wanted now
 * @param wanted pods that are wanted
 * @param pods those that are there
 * @param ready those that are ready
 * @param upToDate those that are as wanted now
 * @param selector selects them, as text
 */
public record Progress(boolean seen, int wanted, int pods, int ready, int upToDate, String selector) {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

    /** The progress that a workload's main object tells; none of an object that has no replicas. */
    public static Optional<Progress> of(HasMetadata main) {
        return switch (main) {
            case Deployment deployment -> {
                DeploymentStatus status = requireNonNullElseGet(deployment.getStatus(), DeploymentStatus::new);
                yield Optional.of(new Progress(seen(main, status.getObservedGeneration()),
                        number(deployment.getSpec().getReplicas()), number(status.getReplicas()),
                        number(status.getReadyReplicas()), number(status.getUpdatedReplicas()),
                        text(deployment.getSpec().getSelector().getMatchLabels())));
            }
            case StatefulSet set -> {
                StatefulSetStatus status = requireNonNullElseGet(set.getStatus(), StatefulSetStatus::new);
                yield Optional.of(new Progress(seen(main, status.getObservedGeneration()),
                        number(set.getSpec().getReplicas()), number(status.getReplicas()),
                        number(status.getReadyReplicas()), number(status.getUpdatedReplicas()),
                        text(set.getSpec().getSelector().getMatchLabels())));
            }
            default -> Optional.empty();
        };
    }

    /** Whether exactly the pods that are wanted are there, and all are ready. */
    public boolean complete() {
        return seen && pods == wanted && ready == wanted && upToDate == wanted;
    }

    /**
     * The value of {@link Marks#SAME_SPEC} for a write that leaves the spec alone; empty if the object needs none. A Deployment's generation also
     * rises with its annotations, and without this its status would count as outdated until Kubernetes has caught up.
     */
    public static Optional<String> sameSpecAfterAnnotating(HasMetadata main) {
        return Optional.ofNullable(main.getMetadata().getGeneration()).filter(_ -> main instanceof Deployment)
                .map(generation -> firstWithSameSpec(main, generation) + "-" + (generation + 1));
    }

    private static boolean seen(HasMetadata main, @Nullable Long observed) {
        Long generation = main.getMetadata().getGeneration();
        return generation == null || (observed != null && observed >= firstWithSameSpec(main, generation));
    }

    private static long firstWithSameSpec(HasMetadata main, long generation) {
        Matcher range = RANGE.matcher(new MarkedObject(main).annotation(Marks.SAME_SPEC));
        return range.matches() && Long.parseLong(range.group(2)) == generation
                ? Long.parseLong(range.group(1))
                : generation;
    }

    private static int number(@Nullable Integer count) {
        return count == null ? 0 : count;
    }

    private static String text(@Nullable Map<String, String> labels) {
        return labels == null
                ? ""
                : labels.entrySet().stream().sorted(Map.Entry.comparingByKey())
                        .map(label -> label.getKey() + "=" + label.getValue()).collect(Collectors.joining(","));
    }
}
