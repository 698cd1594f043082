package dev.highlander.workloads.injected.discovery;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.ContainerWait;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.StuckGuard;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import dev.highlander.workloads.pipeline.status.GuardCoverage;
import dev.highlander.workloads.pipeline.status.GuardedStatus;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the cluster shows of one workload that {@code inject} or the label guards. A Deployment counts as a service, and a StatefulSet as a persistent set.
 *
 * @param object empty if it is gone, or no longer labelled
 * @param pods the guarded ones
 * @param standby the Deployment {@code NAME-standby}, whose pods use the same Lease
 */
public record InjectedWorkload(WorkloadKey key, Optional<HasMetadata> object, List<Pod> pods,
        Optional<HasMetadata> standby) {
    /** The entry of a report's details that only injected workloads have. */
    public static final String DETAIL = "injected";

    /** Whether the object is guarded, or a guarded pod is left. */
    public boolean exists() {
        return isGuarded() || !livePods().isEmpty();
    }

    /** The workload as the guard sees it. */
    public GuardTarget target(String tenant, Optional<Pause> pause) {
        GuardTarget.Injected injected = new GuardTarget.Injected(object, isGuarded(), tenant);
        return new GuardTarget(key, pods, Optional.of(injected), pause,
                () -> object.isPresent() && GuardTarget.namesNode(object.get()));
    }

    /** Its status for somebody who has read its Leases once, and remembers nothing. */
    public WorkloadReport report(Function<String, Optional<LeaseView>> views, Instant now) {
        GuardTarget target = target("", Optional.empty());
        List<ObservedLease> leases = new ArrayList<>();
        target.podsByLease().forEach((name, leasePods) -> {
            Optional<LeaseView> view = views.apply(name);
            if (view.isPresent()) {
                leases.add(new ObservedLease(name, leasePods, view.get()));
            }
        });
        GuardSnapshot snapshot = new GuardSnapshot(target, leases, now);
        return report(GuardReports.of(snapshot), snapshot, WorkloadStatus.UNKNOWN);
    }

    /** Its status, with the times of transition that follow from the one before. */
    public WorkloadReport report(GuardReport guard, GuardSnapshot seen, WorkloadStatus previous) {
        Finding finding = diagnose(guard, seen);
        int restarts = pods.stream().mapToInt(pod -> new PodFacts(pod).restartsInPlace()).sum();
        Figures figures = Figures.ofReplicas(restarts, replicas(), countReadyPods(), "");
        WorkloadStatus withoutGuard = finding.status(figures, 0, previous, seen.now());
        GuardCoverage coverage = GuardCoverage.ofInjected(pods, object, guard.status().holder())
                .withStorageWarning(guard, false)
                .withWarning(labelWarning())
                .withWarning(sharedLeaseWarning());
        GuardedStatus guarded = new GuardedStatus(key.kind(), pods, guard, previous, seen.now());
        WorkloadStatus status = guarded.addTo(withoutGuard, coverage);
        String origin = (isLabelled() ? "labelled " : "injected ") + InjectedMarks.kindOf(key) + " " + key.namespace()
                + "/"
                + key.name();
        return new WorkloadReport(key, origin, status, collectDetails(status));
    }

    private Map<String, Object> collectDetails(WorkloadStatus status) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(DETAIL, collectSettings());
        Optional<Condition> ready = status.condition(Condition.READY);
        if (ready.isPresent() && !status.healthy()) {
            details.put("reason", ready.get().reason());
        }
        details.put("guarded", true);
        details.putAll(GuardedStatus.leaseDetails(status.guard()));
        details.putAll(GuardedStatus.details(status));
        return details;
    }

    /** What the owner of a labelled object should know of its pods. Admission sees neither of these cases. */
    public Optional<String> labelWarning() {
        if (!isLabelled()) {
            return Optional.empty();
        }
        if (object.get() instanceof Deployment && replicas(object) > 1) {
            return Optional.of("it has " + replicas(object) + " replicas that share one lease, so all but one wait;"
                    + " scale it to 1, or use `highlander inject` for standbys");
        }
        if (readyAfterRollout(object.get()) > pods.size()) {
            return Optional.of("a pod is not guarded, because it is older than the label or than Highlander's webhook;"
                    + " check that the chart's guard.label.enabled is on, and delete that pod");
        }
        return Optional.empty();
    }

    /** For a StatefulSet with claims that was injected with one replica, and has been scaled up since. */
    private Optional<String> sharedLeaseWarning() {
        if (object.orElse(null) instanceof StatefulSet set && !set.getSpec().getVolumeClaimTemplates().isEmpty()
                && pods.size() > 1 && !isPerOrdinal()) {
            return Optional.of("it was injected with one replica, so only one of its pods can run; scale it back to 1,"
                    + " delete the added pods if they stay, and inject it again with the replicas that you want");
        }
        return Optional.empty();
    }

    /** How many pods Kubernetes counts as ready; 0 while it still replaces them. */
    private static int readyAfterRollout(HasMetadata object) {
        Long generation = object.getMetadata().getGeneration();
        if (object instanceof Deployment deployment && deployment.getStatus() != null) {
            DeploymentStatus status = deployment.getStatus();
            boolean finished = Objects.equals(generation, status.getObservedGeneration())
                    && Objects.equals(status.getUpdatedReplicas(), status.getReplicas());
            return finished ? requireNonNullElse(status.getReadyReplicas(), 0) : 0;
        }
        if (object instanceof StatefulSet set && set.getStatus() != null) {
            StatefulSetStatus status = set.getStatus();
            boolean finished = Objects.equals(generation, status.getObservedGeneration())
                    && (Objects.equals(status.getUpdatedReplicas(), status.getReplicas())
                            || "OnDelete".equals(set.getSpec().getUpdateStrategy().getType()));
            return finished ? requireNonNullElse(status.getReadyReplicas(), 0) : 0;
        }
        return 0;
    }

    /** What its object and its pods suggest, unless the guard has a fault or is stuck. */
    private Finding diagnose(GuardReport guard, GuardSnapshot seen) {
        // With a lease for each ordinal there are several holders, and one that is not ready decides.
        List<String> holderNames = List.of(guard.status().holder().split(",", -1));
        Optional<PodFacts> holder = livePods().stream()
                .filter(pod -> holderNames.contains(pod.pod().getMetadata().getName()))
                .min(Comparator.comparing(PodFacts::ready));
        Finding finding = diagnosePods(holder, findAcquireTime(seen));
        boolean runningOrPending = finding.phase() == Phase.Running || finding.phase() == Phase.Pending;
        if (guard.fault().isPresent() && runningOrPending) {
            return finding.with(guard.fault().get());
        }
        Optional<String> stuck = isGuarded() ? explainStuckGuard(guard, seen) : explainStuckRemoval(guard);
        if (stuck.isPresent()) {
            return unhealthy(Phase.Stalled, Reason.GuardStuck, stuck.get(), holder.isPresent());
        }
        return finding;
    }

    private static Optional<String> findAcquireTime(GuardSnapshot seen) {
        for (ObservedLease lease : seen.leases()) {
            Optional<LeaseView.Holder> holder = lease.view().liveHolder();
            if (holder.isPresent()) {
                return Optional.of(holder.get().acquired().truncatedTo(ChronoUnit.SECONDS).toString());
            }
        }
        return Optional.empty();
    }

    /** Why a lease has no holder, and will get none without a person. */
    private Optional<String> explainStuckGuard(GuardReport guard, GuardSnapshot seen) {
        for (List<Pod> leasePods : seen.target().podsByLease().values()) {
            if (leasePods.stream().allMatch(pod -> StuckGuard.of(pod).isPresent())) {
                return StuckGuard.of(leasePods.getFirst());
            }
        }
        boolean mayAcquire = isLabelled() && !seen.isPaused() && guard.blocked().isEmpty();
        if (!mayAcquire) {
            return Optional.empty();
        }
        for (ObservedLease lease : seen.leases()) {
            Optional<String> why = StuckGuard.atFreeLease(lease, seen.now());
            if (why.isPresent()) {
                return why;
            }
        }
        return Optional.empty();
    }

    /** Why a guarded pod stays although the guard was taken off its template. */
    private Optional<String> explainStuckRemoval(GuardReport guard) {
        if (!isPerOrdinal() || guard.blocked().isPresent()) {
            return Optional.empty();
        }
        for (PodFacts pod : livePods()) {
            if (!pod.ready() && !pod.ending()) {
                String command = "kubectl -n " + key.namespace() + " delete pod " + pod.pod().getMetadata().getName();
                return Optional.of("its template has no guard, but a StatefulSet does not replace a pod that is not"
                        + " ready; run `" + command + "`");
            }
        }
        return Optional.empty();
    }

    /** What its object and its pods suggest; {@code since} is when the holder got the lease. */
    private Finding diagnosePods(Optional<PodFacts> holder, Optional<String> since) {
        List<PodFacts> live = livePods();
        boolean allEnding = live.stream().allMatch(PodFacts::ending);
        if (object.isEmpty() && standby.isPresent() && !allEnding) {
            return unhealthy(Phase.Stalled, Reason.GuardedPodsRemain,
                    "it is gone or has no guard, and its standbys remain;"
                            + " inject it again, or delete Deployment " + standby.get().getMetadata().getName(),
                    holder.isPresent());
        }
        if (!isGuarded()) {
            // No pod waits for a guarded ordinal: Kubernetes replaces them one by one.
            if (allEnding || isPerOrdinal()) {
                return healthy(Phase.Stopping, holder.isPresent());
            }
            return unhealthy(Phase.Stalled, Reason.GuardedPodsRemain,
                    "its template has no guard, and unguarded pods wait until the guarded ones are gone;"
                            + " if this lasts, inject it again, or scale it to 0 and then apply the output of `highlander uninject`",
                    holder.isPresent());
        }
        if (object.orElseThrow() instanceof CronJob cron) {
            boolean suspended = Boolean.TRUE.equals(cron.getSpec().getSuspend());
            return healthy(suspended ? Phase.Suspended : Phase.Scheduled, !suspended);
        }
        if (replicas(object) == 0) {
            return healthy(Phase.Suspended, holder.isPresent());
        }
        if (holder.isPresent()) {
            return diagnoseHolder(holder.get(), since);
        }
        if (live.isEmpty()) {
            return unhealthy(Phase.Pending, Reason.NoPod, "it has no guarded pod; the events may say why", false);
        }
        if (live.stream().anyMatch(pod -> pod.mainWait() == ContainerWait.CRASH_LOOP)) {
            return unhealthy(Phase.BackingOff, Reason.CrashLoopBackOff, "its program fails", false);
        }
        // A pod at its gate looks like one that runs, until the guard's part is added.
        return pods.stream().anyMatch(GuardedPod::isAtGate)
                ? unhealthy(Phase.Running, Reason.NotReady, "", true)
                : unhealthy(Phase.Pending, Reason.Starting, "no pod has started yet", false);
    }

    /** A holder keeps the lease while it initialises and during a back-off. */
    private Finding diagnoseHolder(PodFacts holder, Optional<String> since) {
        if (holder.mainWait() == ContainerWait.CRASH_LOOP || holder.exit().isPresent()) {
            return unhealthy(Phase.BackingOff, Reason.CrashLoopBackOff, "its program fails", false);
        }
        if (holder.phase().equals("Pending") || !holder.waitingFor().isEmpty()) {
            return unhealthy(Phase.Pending, Reason.Starting, "the holder's program has not started yet", false);
        }
        int ready = countReadyPods();
        if (isPerOrdinal() && holder.ready() && ready < replicas(object)) {
            return unhealthy(Phase.Running, Reason.NotReady,
                    ready + " of " + replicas(object) + " pods are guarded and ready", true);
        }
        return holder.ready()
                ? new Finding(Phase.Running, Phase.Running.name(), "", true, true, true, "", since)
                : unhealthy(Phase.Running, Reason.NotReady, "the holder's pod is not ready", true);
    }

    private static Finding healthy(Phase phase, boolean active) {
        return new Finding(phase, phase.name(), "", active, active, true, "", Optional.empty());
    }

    private Finding unhealthy(Phase phase, Reason reason, String message, boolean active) {
        return new Finding(phase, reason.name(), message, active, false, false, findLastError(), Optional.empty());
    }

    private String findLastError() {
        for (PodFacts pod : livePods()) {
            String error = pod.lastError();
            if (!error.isEmpty()) {
                return error;
            }
        }
        return "";
    }

    private Map<String, Object> collectSettings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("kind", InjectedMarks.kindOf(key));
        if (object.isEmpty()) {
            return settings;
        }
        // A labelled template shows nothing of the guard.
        HasMetadata guarded = isLabelled() && !pods.isEmpty() ? pods.getFirst() : object.get();
        Optional<Container> main = PodTemplates.of(guarded).map(PodTemplates::main);
        if (main.isPresent()) {
            settings.put("container", main.get().getName());
            settings.put("image", requireNonNullElse(main.get().getImage(), ""));
        }
        Optional<Duration> leaseDuration = podOf(guarded).flatMap(GuardedPod::leaseDuration);
        if (leaseDuration.isPresent()) {
            settings.put("leaseDuration", Spans.format(leaseDuration.get()));
        }
        if (object.get() instanceof CronJob cron) {
            settings.put("schedule", cron.getSpec().getSchedule());
        } else {
            settings.put("replicas", replicas());
        }
        return settings;
    }

    private List<PodFacts> livePods() {
        return pods.stream().map(PodFacts::new).filter(pod -> !pod.ended()).toList();
    }

    private int countReadyPods() {
        return (int) livePods().stream().filter(PodFacts::ready).count();
    }

    private boolean isGuarded() {
        return object.isPresent() && InjectedMarks.keyOf(object.get()).isPresent();
    }

    private boolean isLabelled() {
        return object.isPresent() && InjectedMarks.hasGuardLabel(object.get());
    }

    private boolean isPerOrdinal() {
        return pods.stream().anyMatch(pod -> OrdinalLeases.areUsedBy(pod.getSpec()));
    }

    private int replicas() {
        return replicas(object) + replicas(standby);
    }

    public static int replicas(Optional<HasMetadata> object) {
        return switch (object.orElse(null)) {
            case Deployment deployment -> requireNonNullElse(deployment.getSpec().getReplicas(), 1);
            case StatefulSet set -> requireNonNullElse(set.getSpec().getReplicas(), 1);
            case null, default -> 0;
        };
    }

    private static Optional<Pod> podOf(HasMetadata object) {
        Optional<PodSpec> template = PodTemplates.of(object).map(PodTemplateSpec::getSpec);
        return template.map(spec -> new Pod("v1", "Pod", object.getMetadata(), spec, null));
    }
}
