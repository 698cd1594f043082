package dev.highlander.workloads.internal.kinds.host;

import dev.highlander.reconcile.internal.StartClaim;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.NodeHeartbeats;
import dev.highlander.workloads.internal.guard.failover.lease.GuardCache;
import dev.highlander.workloads.internal.guard.failover.placement.NodeFit;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.internal.pipeline.attempt.JobAttempts;
import dev.highlander.workloads.internal.pipeline.cache.InformerCache;
import dev.highlander.workloads.internal.pipeline.plan.Action;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.plan.SchedulingGate;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the server of each pod with {@code failover}, and takes a pod from a server that cannot start it. Moving a
 * program that has started is the guard's job. One for each term; thread-safe.
 */
public final class ServerPlacement {
    /** A node renews its Lease every ten seconds, and stays ready for 40. */
    private static final Duration SILENCE = Duration.ofSeconds(15);
    private static final Duration CLAIM_POLL = Duration.ofSeconds(1);

    private final LeaderApi leader;
    private final InformerCache cache;
    private final GuardCache guards;
    private final NodeHeartbeats heartbeats;
    private final InstantSource clock;
    private final Map<WorkloadKey, FailedStarts> failedStarts;

    public ServerPlacement(LeaderApi leader, InformerCache cache, GuardCache guards, NodeHeartbeats heartbeats,
            InstantSource clock) {
        this.leader = leader;
        this.cache = cache;
        this.guards = guards;
        this.heartbeats = heartbeats;
        this.clock = clock;
        this.failedStarts = leader.memory().newMap();
    }

    /** Adds a preference for the best servers to a pod that is not scheduled yet. */
    public void steer(WorkloadKey key, Pod pod) {
        List<String> candidates = otherServers(pod);
        Set<String> avoided = new HashSet<>(guards.of(key).lostNodes());
        if (key.kind() == WorkloadKind.PROCESS) {
            for (Pod other : cache.podsOf(key)) {
                if (!other.getMetadata().getName().equals(pod.getMetadata().getName())) {
                    avoided.add(other.getSpec().getNodeName());
                }
            }
        }
        ServerRanking ranking = new ServerRanking(
                candidates.stream().filter(this::isSilent).collect(Collectors.toSet()),
                recentFailedStarts(key), avoided, new MarkedObject(pod).annotation(StartClaim.FAILOVER),
                Set.copyOf(guards.suspectNodes()));
        GuardedPod.avoid(pod.getSpec(), ranking.worseThanBest(candidates));
    }

    /** Places and withdraws a workload's pods. Returns the plan, which may now replace a process's pod. */
    public Plan supervise(Snapshot snapshot, Plan plan) {
        if (snapshot.rendering().filter(rendering -> rendering.spec().template().failsOver()).isPresent()) {
            heartbeats.watch();
        }
        Plan next = plan;
        for (Pod pod : snapshot.observed().pods()) {
            if (!StartClaim.isRequired(pod) || pod.isMarkedForDeletion()) {
                continue;
            }
            if (!StartClaim.isMade(pod)) {
                place(snapshot, pod);
                next = next.requeue(CLAIM_POLL);
            } else if (snapshot.key().kind() == WorkloadKind.PROCESS) {
                next = leaveBrokenServer(snapshot, pod, next);
            }
        }
        return next;
    }

    private void place(Snapshot snapshot, Pod unclaimed) {
        String server = unclaimed.getSpec().getNodeName();
        // The gate of a guarded pod is opened by the FailoverController.
        if (SchedulingGate.isWaiting(unclaimed) && !GuardedPod.isGuarded(unclaimed.getSpec())) {
            Pod pod = new PodBuilder(unclaimed).build();
            steer(snapshot.key(), pod);
            leader.api().openGate(pod);
        } else if (server != null && isSilent(server) && !otherServers(unclaimed).stream().allMatch(this::isSilent)) {
            // This conflicts if the node has claimed the pod meanwhile.
            leader.api().forceDelete(unclaimed);
            leader.events().normal(snapshot, unclaimed, Reason.Withdrawn, "server " + server
                    + " does not answer, and has not started " + unclaimed.getMetadata().getName()
                    + "; another takes it");
        }
    }

    /** A process that restarts in place stays only if no server is left to try. The node's back-off then applies. */
    private Plan leaveBrokenServer(Snapshot snapshot, Pod pod, Plan plan) {
        Attempt last = Attempts.lastEnded(pod).orElse(null);
        if (last == null || !FailedStarts.isFailedStart(last)) {
            return plan;
        }
        failedStartsOf(snapshot.key()).note(last);
        PodFacts facts = new PodFacts(pod);
        if (facts.running() || facts.finished() || !plan.actions().isEmpty() || plan.is(Phase.Refused)
                || snapshot.paused()) {
            return plan;
        }
        Set<String> broken = recentFailedStarts(snapshot.key()).keySet();
        if (otherServers(pod).stream().allMatch(server -> broken.contains(server) || isSilent(server))) {
            return plan;
        }
        return plan
                .with(new Action.Stop(pod, Action.StopReason.CANNOT_START, Snapshot.PodTimers.afterInterruption(pod)));
    }

    /** Those of an unfinished run count however long its {@code retryDelay} is. */
    private Map<String, Instant> recentFailedStarts(WorkloadKey key) {
        FailedStarts failed = failedStartsOf(key);
        Instant since = clock.instant().minus(FailedStarts.REMEMBERED);
        for (Job job : cache.jobsOf(key)) {
            for (Attempt attempt : JobAttempts.of(job)) {
                failed.note(attempt);
                if (FailedStarts.isFailedStart(attempt) && !new Run(job).finished()) {
                    since = Collections.min(List.of(since, Timestamps.orEpoch(attempt.startedAt())));
                }
            }
        }
        return failed.since(since);
    }

    private FailedStarts failedStartsOf(WorkloadKey key) {
        return failedStarts.computeIfAbsent(key, _ -> new FailedStarts());
    }

    private List<String> otherServers(Pod pod) {
        return NodeFit.othersAccepting(pod, leader.reader().hostNodes()).stream()
                .map(node -> node.getMetadata().getName()).toList();
    }

    private boolean isSilent(String server) {
        return heartbeats.isOverdue(server, _ -> SILENCE);
    }
}
