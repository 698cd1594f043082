package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The way of a new holder from a failover to being ready. Its outage is kept in an annotation of its pod, as a pod shows only its last change of readiness,
 * and the status of most workloads is stored nowhere. Pure.
 */
public record Recovery(Pod holder, LeaseView.Handover failover) {
    /** The time of the grant as the Lease has it, a comma, and the outage in milliseconds. */
    public static final String ANNOTATION = "highlander.plexobject.io/failover-outage";
    /** So soon after the grant, a pod is taken to be ready or unready for the first time. */
    private static final Duration FIRST_MOMENTS = Duration.ofSeconds(15);

    /** One for each Lease whose holder got it by a failover. Nobody waits for a cron job to be ready. */
    public static List<Recovery> of(GuardSnapshot snapshot) {
        GuardTarget target = snapshot.target();
        return snapshot.leases().stream().filter(_ -> target.key().kind() != WorkloadKind.CRON_JOB)
                .flatMap(lease -> lease.view().handover().filter(handover -> GuardReports.isFailover(target, handover))
                        .flatMap(handover -> lease.holderPod().map(pod -> new Recovery(pod, handover))).stream())
                .toList();
    }

    /** The outage in the annotation, if that is of this failover. */
    public Optional<Duration> recorded() {
        String prefix = failover.time() + ",";
        return Optional.of(new PodFacts(holder).annotation(ANNOTATION)).filter(value -> value.startsWith(prefix))
                .map(value -> value.substring(prefix.length())).filter(millis -> millis.matches("[0-9]{1,15}"))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)));
    }

    /** The annotation's value for an outage. */
    public String annotation(Duration outage) {
        return failover.time() + "," + outage.toMillis();
    }

    /** Whether somebody who looks for the first time can tell that the holder's present or next readiness is its first. */
    public boolean isMeasurable(Instant now) {
        Instant limit = granted().plus(FIRST_MOMENTS);
        if (labelsItself()) {
            return !isLabelled() || now.isBefore(limit);
        }
        return lastTransition().filter(limit::isAfter).isPresent();
    }

    /** Whether the holder has stayed ready through its failover, so that its next change would be no recovery. */
    public boolean wasNeverUnready(Instant now) {
        return !labelsItself() && new PodFacts(holder).ready() && outage(now).isEmpty()
                && now.isAfter(granted().plus(FIRST_MOMENTS));
    }

    /** From the old holder's last sign of life until this one became ready; empty while it is not. */
    public Optional<Duration> outage(Instant now) {
        // A pod that is ready as a standby gets traffic by a label, which has no time. Conditions have whole seconds.
        Optional<Instant> ready = labelsItself()
                ? Optional.of(now).filter(_ -> isLabelled())
                : lastTransition().filter(time -> !time.isBefore(granted().truncatedTo(ChronoUnit.SECONDS)));
        return ready.filter(_ -> new PodFacts(holder).ready())
                .map(time -> failover.gap().plusMillis(Math.max(0, Duration.between(granted(), time).toMillis())));
    }

    private Instant granted() {
        return Timestamps.orEpoch(failover.time());
    }

    private boolean labelsItself() {
        return GuardedPod.labelsHolder(holder.getSpec());
    }

    private boolean isLabelled() {
        return !new PodFacts(holder).label(PodLayout.ROLE_LABEL).isEmpty();
    }

    private Optional<Instant> lastTransition() {
        return Stream.ofNullable(holder.getStatus()).flatMap(status -> status.getConditions().stream())
                .filter(condition -> "Ready".equals(condition.getType())).findFirst()
                .flatMap(condition -> Timestamps.parse(condition.getLastTransitionTime()));
    }
}
