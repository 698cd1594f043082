package dev.highlander.workloads;

import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.cron.CronHealth;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.objects.Decision;
import dev.highlander.workloads.objects.ObjectRules;
import dev.highlander.workloads.objects.ObjectSituation;
import dev.highlander.workloads.objects.Observation;
import dev.highlander.workloads.objects.Progress;
import dev.highlander.workloads.objects.TemplateUpgrade;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.render.RenderIdentity;
import dev.highlander.workloads.render.Rendered;
import dev.highlander.workloads.render.WorkloadGuard;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans what to do for workloads whose pods the cluster's own controllers make, from the view and from what is remembered. */
final class ObjectPlanner {
    private static final Duration FOR_EVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final WorkloadView view;
    private final ObjectLedger ledger;
    private final PendingWrites pending;
    private final Predecessors predecessors;
    private final Renderings renderings;
    private final RenderIdentity identity;
    private final Records records;

    ObjectPlanner(WorkloadView view, ObjectLedger ledger, PendingWrites pending, Predecessors predecessors,
            Renderings renderings,
            RenderIdentity identity, Records records) {
        this.records = records;
        this.view = view;
        this.ledger = ledger;
        this.pending = pending;
        this.predecessors = predecessors;
        this.renderings = renderings;
        this.identity = identity;
    }

    /**
     * The plan for a workload.
     *
     * @param ownerUid the uid of the custom resource that wants it; empty if none does
     */
    Plan plan(WorkloadKey key, DesiredState desired, String ownerUid, long epoch, Instant now) {
        Optional<Workload> workload = desired instanceof DesiredState.Run(Workload run)
                ? Optional.of(run)
                : Optional.empty();
        List<Rendered> current = workload.map(renderings::of).orElse(List.of());
        List<HasMetadata> present = pending.newest(key, HasMetadata.class,
                () -> Stream.concat(view.objectsOf(key), current.stream()
                        .flatMap(rendered -> view.object(rendered.object()).stream())
                        .filter(there -> !new MarkedObject(there).workload().equals(Optional.of(key)))).toList());
        Optional<HasMetadata> main = present.stream().filter(
                there -> !(there instanceof Service) && new MarkedObject(there).belongsTo(identity.tenant(), key))
                .findFirst();
        List<Pod> pods = view.podsOf(key);
        String waitsFor = workload.map(run -> otherwiseGuarded(run, pods).orElseGet(() -> waitsFor(run, main)))
                .orElse("");
        List<Rendered> wanted = current;
        if (main.isPresent() && workload.isPresent()) {
            wanted = waitsFor.isEmpty()
                    ? TemplateUpgrade.choose(main.get(), pods, current, () -> renderings.plain(workload.get()))
                    : renderings.of(suspended(workload.get()));
            WorkloadGuard.keepImage(main.get(), wanted.getFirst().object());
        }
        ObjectSituation situation = new ObjectSituation(key, wanted, present, waitsFor, ownerUid, identity.tenant(),
                identity.controllerId(), epoch, ledger.settled(key));
        Optional<CronState> cron = main.filter(CronJob.class::isInstance).map(CronJob.class::cast)
                .filter(CronState::isScheduledByLeader)
                .map(object -> cronState(key, object, view.jobsOf(key), pods, now));
        Optional<Fault> fault = cron.isPresent()
                ? CronHealth.fault(cron.get(), view::startFailure)
                : main.flatMap(object -> startFailure(object, pods));
        return new Plan.OfObjects(decide(desired, situation, pods), situation,
                observe(key, main, pods, wanted, workload), cron, fault);
    }

    CronState cronState(WorkloadKey key, CronJob cron, List<Job> jobs, List<Pod> pods, Instant now) {
        Set<String> interrupted = jobs.stream().map(job -> job.getMetadata().getUid())
                .filter(view.exits()::wasInterrupted).collect(Collectors.toSet());
        return new CronState(cron, jobs.stream().map(Run::new).toList(), pods, records.cronHistory(key, cron),
                interrupted, now, ZoneId.systemDefault());
    }

    private Decision decide(DesiredState desired, ObjectSituation situation, List<Pod> pods) {
        if (desired instanceof DesiredState.Flawed flawed) {
            return ObjectRules.flawed(situation, flawed.reason(), flawed.message());
        }
        Decision decision = ObjectRules.decide(situation);
        if (decision instanceof Decision.Settled && !situation.elsewhere().isEmpty()) {
            return new Decision.Await("Moving", "waits until it has left " + situation.elsewhere(), false);
        }
        // Pods outlive an object that somebody deleted in the background. Orphaned ones stay for good, and are not waited for.
        boolean podsLeft = pods.stream().anyMatch(pod -> view.saysOurs(pod) && !new PodFacts(pod).ended()
                && (pod.isMarkedForDeletion() || !pod.getMetadata().getOwnerReferences().isEmpty()));
        return decision instanceof Decision.Gone && podsLeft
                ? new Decision.Await("Ending", "waits until its pods are gone", true)
                : decision;
    }

    /** An object that already runs the workload's program waits for nothing. One that is to take a program over waits suspended. */
    private String waitsFor(Workload workload, Optional<HasMetadata> main) {
        boolean runsIt = main.filter(there -> PodTemplates.program(there).equals(renderings.program(workload))
                && !(there instanceof CronJob cron
                        ? CronState.isSuspended(cron)
                        : Progress.of(there).orElseThrow().wanted() == 0))
                .isPresent();
        return runsIt ? "" : predecessors.of(workload, main.isPresent());
    }

    /** A guarded pod does not exclude an unguarded one, so a service stops before it gains or loses its guard. */
    private static Optional<String> otherwiseGuarded(Workload workload, List<Pod> pods) {
        boolean guarded = workload.spec().orElseThrow().template().guard().isPresent();
        return pods.stream()
                .filter(pod -> workload.key().kind() == WorkloadKind.SERVICE
                        && GuardedPod.isGuarded(pod.getSpec()) != guarded && !new PodFacts(pod).ended())
                .findFirst().map(pod -> "pod " + pod.getMetadata().getName());
    }

    private static Workload suspended(Workload workload) {
        WorkloadSpec spec = workload.spec().orElseThrow();
        return Workload.of(workload.key(), workload.origin(), spec.with(spec.template().with(true, Map.of())));
    }

    private Optional<Fault> startFailure(HasMetadata main, List<Pod> pods) {
        return pods.stream().map(PodFacts::new)
                .filter(pod -> pod.phase().equals("Pending") && !pod.ending() && pod.lastError().isEmpty())
                .flatMap(pod -> view.startFailure(pod.pod()).stream()).findFirst()
                .or(() -> Progress.of(main).filter(progress -> pods.size() < progress.wanted())
                        .flatMap(_ -> view.startFailure(main)));
    }

    private Observation observe(WorkloadKey key, Optional<HasMetadata> main, List<Pod> pods, List<Rendered> wanted,
            Optional<Workload> workload) {
        boolean ready = main.flatMap(Progress::of).map(Progress::complete).orElse(true);
        String desired = wanted.isEmpty() ? "" : wanted.getFirst().fingerprint();
        Optional<WorkloadSpec> spec = workload.flatMap(Workload::spec);
        return new Observation(main, pods, spec.map(any -> any.template().suspend()).orElse(false),
                ledger.unready(key, desired, ready), spec.map(ObjectPlanner::readinessTimeout).orElse(FOR_EVER));
    }

    private static Duration readinessTimeout(WorkloadSpec spec) {
        return switch (spec) {
            case ServiceSpec service -> service.readinessTimeout();
            case PersistentSpec set -> set.readinessTimeout();
            default -> FOR_EVER;
        };
    }
}
