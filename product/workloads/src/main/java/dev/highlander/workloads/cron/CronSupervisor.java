package dev.highlander.workloads.cron;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.internal.Deadlines;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.history.RunRecorder;
import dev.highlander.workloads.cron.history.RunStore;
import dev.highlander.workloads.cron.rules.CronHealth;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.guard.lease.StuckGuard;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.apply.KindSupervisor;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.apply.Supervision;
import dev.highlander.workloads.pipeline.apply.VersionCheck;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Has a {@link CronScheduler} start the runs of a cron job, reports overdue ones, and checks that its pods would be admitted. */
public final class CronSupervisor implements KindSupervisor {
    /** Rejections that do not depend on the moment or on who creates the pod, unlike a quota or a policy against bare pods. */
    private static final Pattern LASTING_REJECTION = Pattern
            .compile("violates PodSecurity|service ?account|PriorityClass|RuntimeClass");

    private final LeaderApi leader;
    private final InformerCache cache;
    private final RecordStore records;
    private final RunRecorder recorder;
    private final WorkloadListener listener;
    private final InstantSource clock;
    private final TimeSource time;
    private final Map<WorkloadKey, Deadlines> deadlines;
    private final VersionCheck admission;
    private final QuotaRefusals refusals;
    private final LongestSuccesses successes;

    public CronSupervisor(LeaderApi leader, InformerCache cache, RecordStore records, RunRecorder recorder,
            RunStore history, WorkloadListener listener, InstantSource clock, TimeSource time) {
        this.leader = leader;
        this.cache = cache;
        this.records = records;
        this.recorder = recorder;
        this.listener = listener;
        this.clock = clock;
        this.time = time;
        this.deadlines = leader.memory().newMap();
        this.admission = new VersionCheck(leader.memory());
        this.refusals = new QuotaRefusals(leader.memory().newMap());
        this.successes = new LongestSuccesses(history, leader.memory().newMap());
    }

    @Override
    public Supervision supervise(Snapshot snapshot, HasMetadata main) {
        CronState state = CronStrategy.state(snapshot).orElse(null);
        Supervision runs = state == null
                ? Supervision.NONE
                : new CronScheduler(snapshot, leader, cache, records, recorder, refusals, listener, clock)
                        .run(state.with(deadlines.computeIfAbsent(snapshot.key(), _ -> Deadlines.monotonic(time))));
        Optional<Fault> fault = runs.fault();
        if (fault.isEmpty()) {
            fault = admission.run(snapshot.key(), main, () -> dryRunPod(main, leader.api()));
        }
        if (fault.isEmpty()) {
            fault = findStuckGuard(snapshot.observed().pods());
        }
        if (fault.isEmpty() && state != null) {
            fault = CronHealth.overdue(state, snapshot.observed().warning(),
                    () -> successes.of(snapshot.key(), state.history().lastRun()));
        }
        return new Supervision(fault, runs.requeueAfter());
    }

    /** A gate that waits for its lease looks like a program that runs, even if its agent keeps failing. */
    private static Optional<Fault> findStuckGuard(List<Pod> pods) {
        for (Pod pod : pods) {
            Optional<String> cause = new PodFacts(pod).running() && GuardedPod.hasAgent(pod.getSpec())
                    ? StuckGuard.of(pod)
                    : Optional.empty();
            if (cause.isPresent()) {
                return Optional.of(Reason.GuardStuck.fault(cause.get()));
            }
        }
        return Optional.empty();
    }

    /** Finds out before its first time, which may be months away, that a cron job's pods would be rejected. Other causes show when it runs. */
    private static Optional<Fault> dryRunPod(HasMetadata cron, ApiWriter api) {
        PodTemplateSpec template = PodTemplates.of(cron).orElseThrow();
        try {
            api.dryRun(new PodBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                    .withName(cron.getMetadata().getName() + "-dry-run")
                    .withNamespace(cron.getMetadata().getNamespace()).endMetadata().withSpec(template.getSpec())
                    .build());
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (e.getCode() < 400 || e.getCode() >= 500) {
                throw e;
            }
            return Optional.of(ApiErrors.message(e)).filter(LASTING_REJECTION.asPredicate())
                    .map(why -> Reason.FailedCreate.fault("its pods cannot be created: " + why));
        }
    }
}
