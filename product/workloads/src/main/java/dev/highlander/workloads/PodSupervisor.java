package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.objects.ObjectSituation;
import dev.highlander.workloads.objects.StuckPods;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Fault;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Does for a workload's pods what Kubernetes' controllers do not: starts cron runs, opens scheduling gates, frees a stuck StatefulSet and resizes claims.
 * It works from the live object, so it goes on while the workload's spec is invalid. One for each term; thread-safe.
 */
final class PodSupervisor {
    /** Rejections that do not depend on the moment or on who creates the pod, unlike a quota or a policy against bare pods. */
    private static final Pattern LASTING_REJECTION = Pattern
            .compile("violates PodSecurity|service ?account|PriorityClass|RuntimeClass");

    private final KubernetesClient client;
    private final Applier applier;
    private final Reporter reporter;
    private final CronExecutor cron;
    private final PodGates gates;
    private final VolumeClaims claims;
    /** The version of the main object for which the checks that cost requests have passed. */
    private final Map<WorkloadKey, String> checked = new ConcurrentHashMap<>();

    /**
     * What a turn has found.
     *
     * @param again when to look again even without an event
     */
    record Result(Optional<Fault> fault, Optional<Duration> again) {}

    PodSupervisor(KubernetesClient client, Applier applier, Reporter reporter, CronExecutor cron, GuardStates guards,
            InstantSource clock) {
        this.client = client;
        this.applier = applier;
        this.reporter = reporter;
        this.cron = cron;
        this.gates = new PodGates(applier, reporter, guards, clock);
        this.claims = new VolumeClaims(client, applier, reporter);
    }

    Result supervise(Snapshot snapshot, Plan.OfObjects plan) {
        Optional<HasMetadata> main = plan.main().filter(object -> !object.isMarkedForDeletion());
        main.ifPresent(applier::refuseNewer);
        List<Pod> pods = plan.seen().pods();
        try {
            gates.admitGuarded(snapshot, pods);
            return switch (main.orElse(null)) {
                case Deployment deployment -> new Result(Optional.empty(),
                        gates.admit(snapshot, deployment, pods)
                                ? Optional.of(WorkloadReconciler.RESYNC)
                                : Optional.empty());
                case StatefulSet set -> {
                    StuckPods.of(set, pods).forEach(pod -> {
                        applier.delete(pod);
                        reporter.tell(snapshot, pod, "Replacing", "deleted pod " + pod.getMetadata().getName()
                                + ": it is not ready, and the update waits for it");
                    });
                    yield new Result(check(snapshot.key(), set, () -> claims.reconcile(snapshot, set, pods)),
                            Optional.empty());
                }
                case CronJob object -> {
                    Optional<Duration> again = plan.cron().map(state -> cron.run(snapshot, state));
                    yield new Result(check(snapshot.key(), object, () -> dryRunPod(object)), again);
                }
                case null, default -> new Result(Optional.empty(), Optional.empty());
            };
        } catch (KubernetesClientException e) {
            if (!WorkloadReconciler.isFinal(e)) {
                throw e;
            }
            return new Result(Optional.of(new Fault("WriteFailed", WorkloadReconciler.words(e))), Optional.empty());
        }
    }

    void forget(WorkloadKey key) {
        checked.remove(key);
    }

    private Optional<Fault> check(WorkloadKey key, HasMetadata main, Supplier<Optional<Fault>> check) {
        String version = main.getMetadata().getUid() + ObjectSituation.version(main);
        Optional<Fault> fault = version.equals(checked.get(key)) ? Optional.empty() : check.get();
        if (fault.isEmpty()) {
            checked.put(key, version);
        }
        return fault;
    }

    /** Finds out before its first time, which may be months away, that a cron job's pods would be rejected. Other causes show when it runs. */
    private Optional<Fault> dryRunPod(CronJob object) {
        PodTemplateSpec template = PodTemplates.of(object).orElseThrow();
        Pod pod = new PodBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                .withName(object.getMetadata().getName() + "-dry-run")
                .withNamespace(object.getMetadata().getNamespace())
                .addToAnnotations(Marks.EPOCH, Long.toString(applier.epoch())).endMetadata()
                .withSpec(template.getSpec()).build();
        try {
            client.resource(pod).dryRun().create();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (e.getCode() < 400 || e.getCode() >= 500) {
                throw e;
            }
            return Optional.of(WorkloadReconciler.words(e)).filter(LASTING_REJECTION.asPredicate())
                    .map(why -> new Fault("FailedCreate", "its pods cannot be created: " + why));
        }
    }
}
