package dev.highlander.workloads.objects;

import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.Map;
import java.util.Optional;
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

    private static boolean seen(HasMetadata main, @Nullable Long observed) {
        Long generation = main.getMetadata().getGeneration();
        return generation == null || (observed != null && observed >= generation);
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
