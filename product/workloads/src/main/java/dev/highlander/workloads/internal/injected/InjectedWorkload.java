package dev.highlander.workloads.internal.injected;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.WorkloadInspection;
import dev.highlander.workloads.WorkloadReport;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.UnguardedWriters;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.internal.guard.GuardCoverage;
import dev.highlander.workloads.internal.guard.GuardState;
import dev.highlander.workloads.internal.guard.GuardSupervisor;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the cluster shows of one injected workload. A Deployment counts as a service, and a StatefulSet as a persistent set.
 *
 * @param object empty if it is gone, or no longer labelled
 * @param pods the guarded ones
 * @param renewed whether the Lease has changed within its duration
 * @param standby the Deployment {@code NAME-standby}, whose pods use the same Lease
 */
public record InjectedWorkload(WorkloadKey key, Optional<HasMetadata> object, List<Pod> pods,
        Optional<LeaseRecord> lease, boolean renewed, Optional<HasMetadata> standby) {
    /** The entry of a report's details that only injected workloads have. */
    public static final String DETAIL = "injected";
    private static final Map<WorkloadKind, String> KINDS = Map.of(WorkloadKind.SERVICE, "Deployment",
            WorkloadKind.PERSISTENT, "StatefulSet", WorkloadKind.CRON_JOB, "CronJob");

    /** Whether an object holds the standbys of another, and so is no workload of its own. */
    public static boolean isStandby(HasMetadata object) {
        return new MarkedObject(object).label(StandbyObject.LABEL).equals("true");
    }

    /** The workload that a guarded pod, or an object with a guarded template, belongs to by the name of its Lease. */
    public static Optional<WorkloadKey> keyOf(HasMetadata object) {
        return podOf(object).flatMap(GuardedPod::lease)
                .flatMap(lease -> keyOf(object.getMetadata().getNamespace(), lease));
    }

    static Optional<WorkloadKey> keyOf(String namespace, String lease) {
        return KINDS.keySet().stream().flatMap(kind -> {
            String prefix = leaseName(new WorkloadKey(kind, namespace, ""));
            return Stream.of(lease).filter(name -> name.startsWith(prefix))
                    .map(name -> new WorkloadKey(kind, namespace, name.substring(prefix.length())));
        }).findFirst();
    }

    public static String leaseName(WorkloadKey key) {
        return GuardSettings.name(kindOf(key).toLowerCase(Locale.ROOT), key.name());
    }

    /** A Lease's duration without the tolerance that its witnesses add. */
    public static Duration durationOf(LeaseRecord lease) {
        return new WitnessedLease(lease).shortened().duration();
    }

    static String kindOf(WorkloadKey key) {
        return KINDS.getOrDefault(key.kind(), "");
    }

    /** Whether the object is guarded, or a guarded pod is left. */
    public boolean exists() {
        return isGuarded() || live().findAny().isPresent();
    }

    /** Its status, with the times of transition that follow from the one before. */
    public WorkloadReport report(WorkloadStatus previous, Instant now) {
        Finding finding = finding();
        int restarts = pods.stream().mapToInt(pod -> new PodFacts(pod).restartsInPlace()).sum();
        WorkloadStatus status = finding.status(
                Figures.ofReplicas(restarts, replicas(), (int) live().filter(PodFacts::ready).count(), ""), 0, previous,
                now);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(DETAIL, settings());
        if (!finding.healthy()) {
            details.put("reason", finding.reason());
        }
        String holder = holder().map(pod -> pod.pod().getMetadata().getName()).orElse("");
        details.put("guarded", true);
        details.put("holder", holder);
        details.put("epoch", lease.map(LeaseRecord::epoch).orElse(0L));
        details.put("standbys", GuardState.standbys(pods, lease.stream().toList()));
        Optional<LeaseRecord> handedOver = lease.filter(record -> !record.get(Field.PREVIOUS_HOLDER).isEmpty()
                && !record.get(Field.HOLDER).isEmpty() && key.kind() != WorkloadKind.CRON_JOB);
        details.put("lastFailoverTime", handedOver.filter(record -> GuardSupervisor.isFailover(key, record))
                .map(record -> record.get(Field.ACQUIRED)).orElse(""));
        details.put("lastFailoverCause", handedOver.map(record -> record.get(Field.CAUSE)).orElse(""));
        details.put("lastFailoverGapMillis", handedOver.map(record -> record.number(Field.GAP_MILLIS)).orElse(0L));
        details.putAll(GuardCoverage.details(GuardCoverage.ofInjected(pods, object, holder).addTo(GuardStatus.NONE)));
        return new WorkloadReport(key, "injected " + kindOf(key) + " " + key.namespace() + "/" + key.name(), status,
                details);
    }

    public WorkloadInspection inspection(WorkloadReport report, HolderHistory.Known holders) {
        return new WorkloadInspection(report, Optional.empty(), pods, Optional.empty(), RunHistory.EMPTY.lastExit(),
                holders);
    }

    private Finding finding() {
        Optional<PodFacts> holder = holder();
        if (object.isEmpty() && standby.isPresent() && !live().allMatch(PodFacts::ending)) {
            return unhealthy(Phase.Stalled, "GuardedPodsRemain", "it is gone or has no guard, and its standbys remain;"
                    + " inject it again, or delete Deployment " + standby.get().getMetadata().getName(),
                    holder.isPresent());
        }
        if (!isGuarded()) {
            return live().allMatch(PodFacts::ending)
                    ? healthy(Phase.Stopping, holder.isPresent())
                    : unhealthy(Phase.Stalled, "GuardedPodsRemain",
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
            return findingOf(holder.get());
        }
        Optional<Fault> blocked = lease.flatMap(record -> UnguardedWriters.fault(pods, record));
        if (blocked.isPresent()) {
            return unhealthy(Phase.Pending, blocked.get().reason(), blocked.get().message(), false);
        }
        if (live().findAny().isEmpty()) {
            return unhealthy(Phase.Pending, "NoPod", "it has no guarded pod; the events may say why", false);
        }
        if (live().anyMatch(pod -> pod.waitingFor().equals("CrashLoopBackOff"))) {
            return unhealthy(Phase.BackingOff, "CrashLoopBackOff", "its program fails", false);
        }
        return pods.stream().anyMatch(Switchover::isAtGate)
                ? unhealthy(Phase.Pending, "WaitingForLease",
                        "no pod holds the lease, or its holder has stopped renewing it; the log of the container "
                                + GuardedPod.AGENT + " says why",
                        false)
                : unhealthy(Phase.Pending, "Starting", "no pod has started yet", false);
    }

    /** A holder keeps the lease while it initialises and during a back-off. */
    private Finding findingOf(PodFacts holder) {
        if (holder.waitingFor().equals("CrashLoopBackOff") || holder.exit().isPresent()) {
            return unhealthy(Phase.BackingOff, "CrashLoopBackOff", "its program fails", false);
        }
        if (holder.phase().equals("Pending") || !holder.waitingFor().isEmpty()) {
            return unhealthy(Phase.Pending, "Starting", "the holder's program has not started yet", false);
        }
        return holder.ready()
                ? healthy(Phase.Running, true)
                : unhealthy(Phase.Running, "NotReady", "the holder's pod is not ready", true);
    }

    private Finding healthy(Phase phase, boolean active) {
        Optional<String> since = lease.filter(_ -> phase == Phase.Running)
                .map(record -> record.time(Field.ACQUIRED).truncatedTo(ChronoUnit.SECONDS).toString());
        return new Finding(phase, phase.name(), "", active, active, true, "", since);
    }

    private Finding unhealthy(Phase phase, String reason, String message, boolean active) {
        String error = live().map(PodFacts::lastError).filter(text -> !text.isEmpty()).findFirst().orElse("");
        return new Finding(phase, reason, message, active, false, false, error, Optional.empty());
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("kind", kindOf(key));
        object.flatMap(PodTemplates::of).map(PodTemplates::main).ifPresent(main -> {
            settings.put("container", main.getName());
            settings.put("image", requireNonNullElse(main.getImage(), ""));
        });
        object.flatMap(InjectedWorkload::podOf).flatMap(GuardedPod::leaseDuration)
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

    private Optional<PodFacts> holder() {
        return lease.filter(_ -> renewed).flatMap(record -> live()
                .filter(pod -> record.get(Field.POD_UID).equals(pod.pod().getMetadata().getUid())).findFirst());
    }

    private Stream<PodFacts> live() {
        return pods.stream().map(PodFacts::new).filter(pod -> !pod.ended());
    }

    boolean isGuarded() {
        return object.flatMap(InjectedWorkload::keyOf).isPresent();
    }

    private int replicas() {
        return replicas(object) + replicas(standby);
    }

    private static int replicas(Optional<HasMetadata> object) {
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
