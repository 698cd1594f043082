package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.reconcile.Backoff;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Job's pod failure backoff: the delay before the next pod starts at 10 s and doubles up to 10 min, as in Kubernetes.
 *
 * @param failures the number of failed pods since the last success
 * @param last when the latest of them finished
 */
record FailureStreak(int failures, Instant last) {
    static final FailureStreak NONE = new FailureStreak(0, Instant.EPOCH);

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(10), 2, Duration.ofMinutes(10), 0);

    /** The streak after more pods have ended. */
    FailureStreak after(Collection<Pod> succeeded, Collection<Pod> failed) {
        Instant success = succeeded.stream().map(FailureStreak::ended).max(Instant::compareTo).orElse(null);
        int count = success == null ? failures : 0;
        Instant latest = success == null ? last : Instant.EPOCH;
        for (Pod pod : failed) {
            Instant ended = ended(pod);
            if (success == null || ended.isAfter(success)) {
                count++;
                latest = ended.isAfter(latest) ? ended : latest;
            }
        }
        return count == 0 ? NONE : new FailureStreak(count, latest);
    }

    /** The backoff, which counts from {@link #last}. */
    Duration pause() {
        return failures == 0 ? Duration.ZERO : PAUSES.delay(failures, 0);
    }

    /**
     * Returns a pod's finish time: that of its last container, else when it became unready, else when its deletion was
     * requested, else its creation time.
     */
    static Instant ended(Pod pod) {
        Instant byContainers = lastContainer(pod);
        if (byContainers != null) {
            return byContainers;
        }
        PodCondition ready = PodStates.condition(pod, "Ready");
        if (ready != null && "False".equals(ready.getStatus()) && ready.getLastTransitionTime() != null) {
            return Instant.parse(ready.getLastTransitionTime());
        }
        String deleted = pod.getMetadata().getDeletionTimestamp();
        if (deleted != null) {
            return Instant.parse(deleted)
                    .minusSeconds(requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L));
        }
        String created = pod.getMetadata().getCreationTimestamp();
        return created == null ? Instant.EPOCH : Instant.parse(created);
    }

    /** Returns the latest finish time of the containers and sidecars; null while an app container is running. */
    private static @Nullable Instant lastContainer(Pod pod) {
        if (pod.getStatus() == null) {
            return null;
        }
        Set<String> sidecars = new HashSet<>();
        for (Container container : requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())) {
            if ("Always".equals(container.getRestartPolicy())) {
                sidecars.add(container.getName());
            }
        }
        Instant last = null;
        for (ContainerStatus status : requireNonNullElse(pod.getStatus().getContainerStatuses(),
                List.<ContainerStatus>of())) {
            Instant ended = ended(status);
            if (ended == null) {
                return null;
            }
            last = last == null || ended.isAfter(last) ? ended : last;
        }
        for (ContainerStatus status : requireNonNullElse(pod.getStatus().getInitContainerStatuses(),
                List.<ContainerStatus>of())) {
            Instant ended = sidecars.contains(status.getName()) ? ended(status) : null;
            last = last != null && ended != null && ended.isAfter(last) ? ended : last;
        }
        return last;
    }

    private static @Nullable Instant ended(ContainerStatus status) {
        ContainerStateTerminated ended = status.getState() == null ? null : status.getState().getTerminated();
        return ended == null || ended.getFinishedAt() == null ? null : Instant.parse(ended.getFinishedAt());
    }
}
