package dev.highlander.workloads.internal.guard.discovery;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.WorkloadInspection;
import dev.highlander.workloads.WorkloadReport;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.internal.desired.Pause;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReport;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReports;
import dev.highlander.workloads.internal.guard.failover.lease.GuardSnapshot;
import dev.highlander.workloads.internal.guard.failover.lease.GuardTarget;
import dev.highlander.workloads.internal.guard.failover.lease.LeaseView;
import dev.highlander.workloads.internal.guard.failover.lease.ObservedLease;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.internal.guard.pod.OrdinalLeases;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.status.GuardCoverage;
import dev.highlander.workloads.internal.pipeline.status.GuardedStatus;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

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
    private static final Map<WorkloadKind, String> KINDS = Map.of(WorkloadKind.SERVICE, "Deployment",
            WorkloadKind.PERSISTENT, "StatefulSet", WorkloadKind.CRON_JOB, "CronJob");

    /** Whether an object holds the standbys of another, and so is no workload of its own. */
    public static boolean isStandby(HasMetadata object) {
        return new MarkedObject(object).label(StandbyObject.LABEL).equals("true");
    }

    /** The workload that a guarded pod, or an object with a guarded or labelled template, belongs to by the name of its Lease. */
    public static Optional<WorkloadKey> keyOf(HasMetadata object) {
        if (InjectedMarks.hasGuardLabel(object)) {
            return Optional
                    .of(new WorkloadKey(object instanceof Deployment ? WorkloadKind.SERVICE : WorkloadKind.PERSISTENT,
                            object.getMetadata().getNamespace(), object.getMetadata().getName()));
        }
        return PodTemplates.of(object).map(PodTemplateSpec::getSpec).flatMap(pod -> OrdinalLeases.lease(pod, 0))
                .flatMap(lease -> keyOf(object.getMetadata().getNamespace(), lease));
    }

    public static Optional<WorkloadKey> keyOf(String namespace, String lease) {
        return KINDS.keySet().stream().flatMap(kind -> {
            String prefix = leaseName(new WorkloadKey(kind, namespace, ""));
            return Stream.of(lease).filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length()))
                    // A StatefulSet's name has no dot, so what follows one is an ordinal.
                    .map(name -> kind == WorkloadKind.PERSISTENT ? name.replaceFirst("\\.[0-9]+$", "") : name)
                    .map(name -> new WorkloadKey(kind, namespace, name));
        }).findFirst();
    }

    public static String leaseName(WorkloadKey key) {
        return GuardSettings.name(kindOf(key).toLowerCase(Locale.ROOT), key.name());
    }

    static String kindOf(WorkloadKey key) {
        return KINDS.getOrDefault(key.kind(), "");
    }

    /** Whether the object is guarded, or a guarded pod is left. */
    public boolean exists() {
        return isGuarded() || live().findAny().isPresent();
    }

    /** The workload as the guard sees it. */
    public GuardTarget target(String tenant, Optional<Pause> pause) {
        return new GuardTarget(key, pods, Optional.of(new GuardTarget.Injected(object, isGuarded(), tenant)),
                pause,
                () -> object.filter(GuardTarget::namesNode).isPresent());
    }

    /** Its status for somebody who has read its Leases once, and remembers nothing. */
    public WorkloadReport report(Function<String, Optional<LeaseView>> views, Instant now) {
        GuardTarget target = target("", Optional.empty());
        List<ObservedLease> leases = new ArrayList<>();
        target.podsByLease()
                .forEach((name, its) -> views.apply(name)
                        .ifPresent(view -> leases.add(new ObservedLease(name, its, view))));
        GuardSnapshot snapshot = new GuardSnapshot(target, leases, now);
        return report(GuardReports.of(snapshot), snapshot, WorkloadStatus.UNKNOWN);
    }

    /** Its status, with the times of transition that follow from the one before. */
    WorkloadReport report(GuardReport guard, GuardSnapshot seen, WorkloadStatus previous) {
        String name = guard.status().holder();
        // With a lease for each ordinal there are several holders, and one that is not ready decides.
        List<String> holders = List.of(name.split(",", -1));
        Optional<PodFacts> holder = live().filter(pod -> holders.contains(pod.pod().getMetadata().getName()))
                .min(Comparator.comparing(PodFacts::ready));
        Finding shown = finding(holder,
                seen.leases().stream().flatMap(lease -> lease.view().liveHolder().stream()).findFirst()
                        .map(found -> found.acquired().truncatedTo(ChronoUnit.SECONDS).toString()));
        Finding finding = guard.fault().filter(_ -> shown.phase() == Phase.Running || shown.phase() == Phase.Pending)
                .map(shown::with)
                .or(() -> stuck(guard, seen)
                        .map(why -> unhealthy(Phase.Stalled, Reason.GuardStuck, why, holder.isPresent())))
                .orElse(shown);
        int restarts = pods.stream().mapToInt(pod -> new PodFacts(pod).restartsInPlace()).sum();
        WorkloadStatus status = new GuardedStatus(key.kind(), pods, guard, previous, seen.now()).addTo(
                finding.status(
                        Figures.ofReplicas(restarts, replicas(), (int) live().filter(PodFacts::ready).count(), ""), 0,
                        previous, seen.now()),
                GuardCoverage.ofInjected(pods, object, name).withStorageWarning(guard, false)
                        .withWarning(labelWarning()).withWarning(sharedLeaseWarning()));
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(DETAIL, settings());
        status.condition(Condition.READY).filter(_ -> !status.healthy())
                .ifPresent(condition -> details.put("reason", condition.reason()));
        details.put("guarded", true);
        details.putAll(GuardedStatus.leaseDetails(status.guard()));
        details.putAll(GuardedStatus.details(status));
        return new WorkloadReport(key,
                (isLabelled() ? "labelled " : "injected ") + kindOf(key) + " " + key.namespace() + "/" + key.name(),
                status,
                details);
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

    public WorkloadInspection inspection(WorkloadReport report, HolderHistory.Known holders) {
        return new WorkloadInspection(report, Optional.empty(), pods, Optional.empty(), RunHistory.EMPTY.lastExit(),
                holders);
    }

    /** Why a lease has no holder, and will get none without a person. */
    private Optional<String> stuck(GuardReport guard, GuardSnapshot seen) {
        if (!isGuarded()) {
            return live().filter(pod -> isPerOrdinal() && !pod.ready() && !pod.ending() && guard.blocked().isEmpty())
                    .findFirst()
                    .map(pod -> "its template has no guard, but a StatefulSet does not replace a pod that is not ready; run `kubectl -n "
                            + key.namespace() + " delete pod " + pod.pod().getMetadata().getName() + "`");
        }
        boolean mayAcquire = isLabelled() && !seen.isPaused() && guard.blocked().isEmpty();
        return seen.target().podsByLease().values().stream()
                .filter(its -> its.stream().allMatch(pod -> StuckGuard.of(pod).isPresent()))
                .findFirst().flatMap(its -> StuckGuard.of(its.getFirst()))
                .or(() -> seen.leases().stream().filter(_ -> mayAcquire)
                        .flatMap(lease -> StuckGuard.atFreeLease(lease, seen.now()).stream()).findFirst());
    }

    /** What its object and its pods suggest; {@code since} is when the holder got the lease. */
    private Finding finding(Optional<PodFacts> holder, Optional<String> since) {
        if (object.isEmpty() && standby.isPresent() && !live().allMatch(PodFacts::ending)) {
            return unhealthy(Phase.Stalled, Reason.GuardedPodsRemain,
                    "it is gone or has no guard, and its standbys remain;"
                            + " inject it again, or delete Deployment " + standby.get().getMetadata().getName(),
                    holder.isPresent());
        }
        if (!isGuarded()) {
            // No pod waits for a guarded ordinal: Kubernetes replaces them one by one.
            return live().allMatch(PodFacts::ending) || isPerOrdinal()
                    ? healthy(Phase.Stopping, holder.isPresent())
                    : unhealthy(Phase.Stalled, Reason.GuardedPodsRemain,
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
            return findingOf(holder.get(), since);
        }
        if (live().findAny().isEmpty()) {
            return unhealthy(Phase.Pending, Reason.NoPod, "it has no guarded pod; the events may say why", false);
        }
        if (live().anyMatch(pod -> pod.waitingFor().equals("CrashLoopBackOff"))) {
            return unhealthy(Phase.BackingOff, Reason.CrashLoopBackOff, "its program fails", false);
        }
        // A pod at its gate looks like one that runs, until the guard's part is added.
        return pods.stream().anyMatch(GuardedPod::isAtGate)
                ? unhealthy(Phase.Running, Reason.NotReady, "", true)
                : unhealthy(Phase.Pending, Reason.Starting, "no pod has started yet", false);
    }

    /** A holder keeps the lease while it initialises and during a back-off. */
    private Finding findingOf(PodFacts holder, Optional<String> since) {
        if (holder.waitingFor().equals("CrashLoopBackOff") || holder.exit().isPresent()) {
            return unhealthy(Phase.BackingOff, Reason.CrashLoopBackOff, "its program fails", false);
        }
        if (holder.phase().equals("Pending") || !holder.waitingFor().isEmpty()) {
            return unhealthy(Phase.Pending, Reason.Starting, "the holder's program has not started yet", false);
        }
        long ready = live().filter(PodFacts::ready).count();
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
        String error = live().map(PodFacts::lastError).filter(text -> !text.isEmpty()).findFirst().orElse("");
        return new Finding(phase, reason.name(), message, active, false, false, error, Optional.empty());
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("kind", kindOf(key));
        // A labelled template shows nothing of the guard.
        Optional<HasMetadata> guarded = isLabelled() && !pods.isEmpty() ? Optional.of(pods.getFirst()) : object;
        guarded.flatMap(PodTemplates::of).map(PodTemplates::main).ifPresent(main -> {
            settings.put("container", main.getName());
            settings.put("image", requireNonNullElse(main.getImage(), ""));
        });
        guarded.flatMap(InjectedWorkload::podOf).flatMap(GuardedPod::leaseDuration)
                .ifPresent(duration -> settings.put("leaseDuration", Spans.format(duration)));
        object.ifPresent(found -> {
            if (found instanceof CronJob cron) {
                settings.put("schedule", cron.getSpec().getSchedule());
            } else {
                settings.put("replicas", replicas());
            }
        });
        return settings;
    }

    private Stream<PodFacts> live() {
        return pods.stream().map(PodFacts::new).filter(pod -> !pod.ended());
    }

    private boolean isGuarded() {
        return object.flatMap(InjectedWorkload::keyOf).isPresent();
    }

    private boolean isLabelled() {
        return object.filter(InjectedMarks::hasGuardLabel).isPresent();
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
        return PodTemplates.of(object).map(PodTemplateSpec::getSpec)
                .map(spec -> new Pod("v1", "Pod", object.getMetadata(), spec, null));
    }
}
