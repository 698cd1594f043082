package dev.highlander.workloads.host;

import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.host.StartProblem;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.guard.failover.NodeHeartbeats;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the server of each pod with {@code failover}, and takes a pod from a server that cannot start it. Moving a
 * program that has started is the guard's job. One for each term; thread-safe.
 */
public final class ServerPlacement {
    /** A node renews its Lease every ten seconds, and stays ready for 40. */
    private static final Duration SILENCE = Duration.ofSeconds(15);
    private static final Duration CLAIM_POLL = Duration.ofSeconds(1);
    /** How soon a pod that waits on a broken server notices that another has become able. */
    private static final Duration SERVER_POLL = Duration.ofSeconds(5);

    private final LeaderApi leader;
    private final InformerCache cache;
    private final GuardCache guards;
    private final NodeHeartbeats heartbeats;
    private final InstantSource clock;
    private final Map<WorkloadKey, FailedStarts> failedStarts;
    private final Map<WorkloadKey, QuickFailures> quickFailures;

    public ServerPlacement(LeaderApi leader, InformerCache cache, GuardCache guards, NodeHeartbeats heartbeats,
            InstantSource clock) {
        this.leader = leader;
        this.cache = cache;
        this.guards = guards;
        this.heartbeats = heartbeats;
        this.clock = clock;
        this.failedStarts = leader.memory().newMap();
        this.quickFailures = leader.memory().newMap();
    }

    /** Adds a preference for the best servers to a pod that is not scheduled yet. */
    public void steer(WorkloadKey key, Pod pod) {
        Servers candidates = otherServers(pod);
        Set<String> avoided = guards.of(key).lostNodes();
        ServerRanking ranking = new ServerRanking(
                candidates.silent(), candidates.unable(), recentFailedStarts(key), otherFailures(key, pod),
                avoided, new MarkedObject(pod).annotation(StartClaim.FAILOVER),
                Set.copyOf(guards.suspectNodes()));
        GuardedPod.avoid(pod.getSpec(), ranking.worseThanBest(candidates.names()));
    }

    /** Places and withdraws a workload's pods. Returns the plan, which may now replace a process's pod. */
    public Plan supervise(Snapshot snapshot, Plan plan) {
        if (snapshot.rendering().filter(rendering -> rendering.spec().template().failsOver()).isPresent()) {
            heartbeats.watch();
            if (snapshot.key().kind() == WorkloadKind.PROCESS) {
                countQuickFailures(snapshot);
            }
        }
        Plan next = plan;
        for (Pod pod : snapshot.observed().pods()) {
            if (StartClaim.isWithdrawn(pod)) {
                finishDeletion(pod);
            }
            if (!StartClaim.isRequired(pod) || pod.isMarkedForDeletion()) {
                continue;
            }
            if (!StartClaim.isMade(pod)) {
                place(snapshot, pod);
                next = next.requeue(CLAIM_POLL);
            } else if (snapshot.key().kind() == WorkloadKind.PROCESS) {
                next = superviseWorker(snapshot, pod, next);
            } else if (isStartFailing(pod)) {
                askBack(pod);
                next = next.requeue(SERVER_POLL);
            }
        }
        return next;
    }

    private void place(Snapshot snapshot, Pod unclaimed) {
        String server = unclaimed.getSpec().getNodeName();
        if (server == null && HostProgram.needsOldServer(unclaimed.getSpec())
                && snapshot.key().kind() == WorkloadKind.PROCESS) {
            leader.api().forceDelete(unclaimed); // a leader of 0.10.0 has made it, and no server may be left for it
        } else if (SchedulingGate.isWaiting(unclaimed) && !GuardedPod.hasAgent(unclaimed.getSpec())) {
            Pod pod = new PodBuilder(unclaimed).build();
            steer(snapshot.key(), pod);
            leader.api().openGate(pod);
        } else if (StartClaim.isGivenBack(unclaimed)) {
            withdraw(snapshot, unclaimed, "has a fault (" + PodNotice.START_FAILING.messageOf(unclaimed) + ")");
        } else if (server != null && isSilent(server) && otherServers(unclaimed).isAnyLive()) {
            withdraw(snapshot, unclaimed, "does not answer");
        }
    }

    /** A pod that is deleted without a claim never starts, so its removal need not wait for a server that may be off. */
    private void finishDeletion(Pod withdrawn) {
        Long gracePeriod = withdrawn.getMetadata().getDeletionGracePeriodSeconds();
        if (gracePeriod != null && gracePeriod > 0) {
            leader.api().forceDelete(withdrawn);
        }
    }

    /** This conflicts if the node has written the pod's status meanwhile, as for a claim. */
    private void withdraw(Snapshot snapshot, Pod pod, String problem) {
        leader.api().forceDelete(pod);
        leader.events().normal(snapshot.subject(pod), snapshot.epoch(), Reason.Withdrawn,
                "server " + pod.getSpec().getNodeName() + " " + problem
                        + ", and has not started " + DisplayNames.of(pod) + "; another takes it");
    }

    /** Deleting a claimed pod would cost its run a retry. While no other server is able, the node keeps trying. */
    private void askBack(Pod pod) {
        if (!StartClaim.isAskedBack(pod) && !otherServers(pod).able().isEmpty()) {
            leader.api().annotate(pod, StartClaim.GIVE_BACK, "true");
        }
    }

    private Plan superviseWorker(Snapshot snapshot, Pod pod, Plan plan) {
        Attempt last = Attempts.lastEnded(pod).orElse(null);
        if (last != null) {
            failedStartsOf(snapshot.key()).note(last);
        }
        PodFacts facts = new PodFacts(pod);
        if (facts.running() || facts.finished() || !plan.actions().isEmpty() || plan.is(Phase.Refused)
                || snapshot.paused()) {
            return plan;
        }
        if (facts.phase().equals("Pending") && GuardedPod.isGuarded(pod.getSpec())
                && isSilent(pod.getSpec().getNodeName()) && otherServers(pod).isAnyLive()) {
            // If the pod has its lock, its successor waits until that server's lease has expired.
            withdraw(snapshot, pod, "does not answer");
        } else if (hasBetterServer(snapshot.key(), pod, last)) {
            return plan.with(
                    new Action.Stop(pod, Action.StopReason.CANNOT_START, Snapshot.PodTimers.afterInterruption(pod)));
        }
        return plan.requeue(SERVER_POLL);
    }

    /** A worker that cannot run stays only if no server is left to try. The node's back-off then applies. */
    private boolean hasBetterServer(WorkloadKey key, Pod pod, @Nullable Attempt last) {
        if (isStartFailing(pod)) {
            return !otherServers(pod).able().isEmpty();
        }
        if (last == null) {
            return false;
        }
        Set<String> tried = new HashSet<>(recentFailedStarts(key).keySet());
        if (!FailedStarts.isFailedStart(last)) {
            Set<String> crashed = quickFailuresOf(key).servers();
            if (!crashed.contains(last.server())) {
                return false;
            }
            tried.addAll(crashed);
        }
        return !tried.containsAll(otherServers(pod).able());
    }

    private static boolean isStartFailing(Pod pod) {
        return !PodNotice.START_FAILING.messageOf(pod).isEmpty() && !new PodFacts(pod).ended();
    }

    private void countQuickFailures(Snapshot snapshot) {
        QuickFailures failures = quickFailuresOf(snapshot.key());
        List<Attempt> attempts = new ArrayList<>();
        boolean runsWell = false;
        for (Pod pod : snapshot.observed().pods()) {
            attempts.addAll(Attempts.of(pod, Optional.empty()));
            Instant readySince = new PodFacts(pod).readySince().map(Timestamps::orEpoch).orElse(snapshot.now());
            runsWell |= readySince.plus(HostProgram.STARTED_AFTER).isBefore(snapshot.now());
        }
        failures.observe(snapshot.rendering().orElseThrow().fingerprint(), attempts);
        if (runsWell) {
            failures.clear();
        }
    }

    /** When the pod's run last failed on each server. The servers that a worker has left all rank alike. */
    private Map<String, Instant> otherFailures(WorkloadKey key, Pod pod) {
        Map<String, Instant> failures = new HashMap<>();
        quickFailuresOf(key).servers().forEach(server -> failures.put(server, Instant.EPOCH));
        for (Attempt attempt : attemptsOfRun(key, pod)) {
            if (attempt.result().isFailure()) {
                failures.merge(attempt.server(), Timestamps.orEpoch(attempt.startedAt()),
                        BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
        }
        return failures;
    }

    /** A retry's Job also has the attempts of the Jobs before it. */
    private List<Attempt> attemptsOfRun(WorkloadKey key, Pod pod) {
        for (Job job : cache.jobsOf(key)) {
            if (pod.hasOwnerReferenceFor(job)) {
                return JobAttempts.of(job);
            }
        }
        return List.of();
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

    private QuickFailures quickFailuresOf(WorkloadKey key) {
        return quickFailures.computeIfAbsent(key, _ -> new QuickFailures());
    }

    private Servers otherServers(Pod pod) {
        Servers servers = new Servers(new ArrayList<>(), new HashSet<>(), new HashSet<>());
        for (Node node : NodeFit.othersAccepting(pod, leader.reader().hostNodes())) {
            String name = node.getMetadata().getName();
            servers.names().add(name);
            if (isSilent(name)) {
                servers.silent().add(name);
            } else if (!StartProblem.of(node).isEmpty()) {
                servers.unable().add(name);
            }
        }
        return servers;
    }

    private boolean isSilent(String server) {
        return heartbeats.isOverdue(server, _ -> SILENCE);
    }

    /** The servers that accept a pod, and those among them that would not start it. */
    private record Servers(List<String> names, Set<String> silent, Set<String> unable) {
        boolean isAnyLive() {
            return !silent.containsAll(names);
        }

        List<String> able() {
            return names.stream().filter(name -> !silent.contains(name) && !unable.contains(name)).toList();
        }
    }
}
