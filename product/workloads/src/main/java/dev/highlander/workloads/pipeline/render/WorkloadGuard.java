package dev.highlander.workloads.pipeline.render;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.host.ProgramLock;
import dev.highlander.resources.Guard;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.UpdateStrategy;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.guard.pod.AgentResources;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.SharedStore;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code guard} changes in a workload's objects. The agent's image is no part of the fingerprint, so an upgrade of the controller restarts no pod. */
public final class WorkloadGuard {
    private static final String PASSIVE_FIELD = "`guard.passive`";
    private static final GuardShape ONE_POD = new GuardShape(0, false, List.of());

    private WorkloadGuard() {}

    /** How a workload's pods are guarded, if they are. */
    public static Optional<GuardSettings> settings(Workload workload, String fingerprint, String image,
            RenderIdentity identity) {
        WorkloadSpec spec = workload.spec().orElseThrow();
        return spec.template().guard()
                .map(guard -> new GuardSettings(GuardSettings.name(workload.key().kind().type(), workload.key().name()),
                        guard.leaseDuration(), spec instanceof PersistentSpec,
                        asksForReadyStandbys(spec)
                                && shape(Renderer.objects(workload, identity).getFirst(), spec).standbys() > 0,
                        spec instanceof ProcessSpec process && process.restartPolicy() != RestartPolicy.Always
                                ? fingerprint
                                : "",
                        image, identity.guardStore()
                                .map(url -> new SharedStore(url, identity.tenant(), identity.clusterName())),
                        guard.effectiveOutageTolerance()));
    }

    /** What a workload gets of the standbys and the update strategy that it asks for; {@code main} is not guarded yet. */
    public static GuardShape shape(HasMetadata main, WorkloadSpec spec) {
        if (spec.template().guard().isEmpty()) {
            return ONE_POD;
        }
        PodTemplateSpec pod = PodTemplates.of(main).orElseThrow();
        // With standbys, an old standby remains to take the lease back, so no surge is needed.
        boolean keepOldPod = spec instanceof ServiceSpec service && standbys(spec) == 0
                && service.updateStrategy().equals(Optional.of(UpdateStrategy.RollingUpdate));
        return GuardShape.of(pod.getSpec(), PodTemplates.main(pod), passive(spec), standbys(spec), keepOldPod,
                PASSIVE_FIELD);
    }

    /** Adds agent and gates to a main object that has its {@link Safeguards}. A program with {@code failover} gets its lock instead. */
    public static void applyTo(HasMetadata main, Workload workload, GuardSettings settings) {
        List<String> _ = applyTo(main, workload, settings, shape(main, workload.spec().orElseThrow()));
    }

    /** The same in a given shape. Returns the warnings about containers that stay unguarded. */
    public static List<String> applyTo(HasMetadata main, Workload workload, GuardSettings settings, GuardShape shape) {
        WorkloadSpec spec = workload.spec().orElseThrow();
        PodTemplateSpec pod = PodTemplates.of(main).orElseThrow();
        if (spec.template().failsOver()) {
            new ProgramLock(settings.name(), settings.leaseDuration(), settings.outageTolerance(), settings.work())
                    .applyTo(pod.getSpec());
            return List.of();
        }
        if (main instanceof Deployment deployment) {
            int minReadySeconds = shape.keepsOldPod() ? GuardedPod.minReadySeconds(PodTemplates.main(pod)) : 0;
            deployment.getSpec().setMinReadySeconds(minReadySeconds > 0 ? minReadySeconds : null);
            setShape(deployment, shape);
        }
        List<String> warnings = GuardTemplate.applyTo(pod, PodTemplates.main(pod), settings, shape, passive(spec),
                shape.standbys() > 0 ? PodOwners.selector(workload.key()) : Map.of(),
                spec.template().guard().flatMap(Guard::resources));
        AgentResources.addToPodLimit(pod.getSpec(), settings.store().isPresent());
        if (main instanceof CronJob) {
            GuardedPod.completeOnce(pod.getSpec());
        }
        // At the gate the leader steers a pod away from a node that has just lost a lease.
        if (!(main instanceof Pod)
                && pod.getSpec().getSchedulingGates().stream().noneMatch(gate -> Marks.GATE.equals(gate.getName()))) {
            Safeguards.addSchedulingGate(pod.getSpec());
        }
        return warnings;
    }

    /**
     * An object as a shape needs it. Without standbys no pod gets the holder's label, so a Service must not select it. Its fingerprint changes too, because
     * an object with the fingerprint of our last write is not compared.
     */
    public static Rendered inShape(Rendered rendered, GuardShape shape) {
        if (shape.standbys() > 0 || !(rendered.object() instanceof Service service)
                || !service.getSpec().getSelector().containsKey(PodLayout.ROLE_LABEL)) {
            return rendered;
        }
        return Rendered.of(
                new ServiceBuilder(service).editSpec().removeFromSelector(PodLayout.ROLE_LABEL).endSpec().build());
    }

    /** The part that fingerprints cover: what the spec asks for, whether or not its pod qualifies. */
    static List<HasMetadata> mark(List<HasMetadata> objects, WorkloadSpec spec, RenderIdentity identity) {
        spec.template().guard().ifPresent(guard -> objects.forEach(object -> {
            PodTemplates.of(object).ifPresent(pod -> PodTemplates.annotate(pod.getMetadata(), Marks.GUARD,
                    guard.leaseDuration().toMillis() + "ms" + (asksForReadyStandbys(spec) ? ",standbys" : "")
                            + identity.guardStore().map(url -> "," + url).orElse("")
                            + guard.outageTolerance().map(span -> ",outage=" + span.toMillis() + "ms").orElse("")
                            + guard.resources().map(WorkloadGuard::mark).orElse("")
                            + (guard.passive().isEmpty() ? "" : ",passive=" + String.join("/", passive(spec)))));
            switch (object) {
                case Deployment deployment -> setShape(deployment, new GuardShape(guard.standbys(), false, List.of()));
                case CronJob cron ->
                    cron.getSpec().getJobTemplate().getSpec().setPodReplacementPolicy("TerminatingOrFailed");
                case Service service when asksForReadyStandbys(spec) -> {
                    Map<String, String> selector = new TreeMap<>(service.getSpec().getSelector());
                    selector.put(PodLayout.ROLE_LABEL, PodLayout.HOLDER);
                    service.getSpec().setSelector(selector);
                }
                default -> {
                }
            }
        }));
        return objects;
    }

    private static String mark(ResourceAmounts amounts) {
        return Stream.of(amounts.cpuRequest(), amounts.memoryRequest(), amounts.cpuLimit(), amounts.memoryLimit())
                .map(amount -> amount.orElse("")).collect(Collectors.joining("/", ",resources=", ""));
    }

    /** Never {@code Recreate}, which would wait for a pod on a lost node, and stop the standbys too. */
    private static void setShape(Deployment deployment, GuardShape shape) {
        deployment.getSpec().setReplicas(deployment.getSpec().getReplicas() == 0 ? 0 : 1 + shape.standbys());
        deployment.getSpec().setStrategy(shape.strategy());
    }

    /** Sorted, so that their order in the spec does not change the fingerprint. */
    private static Set<String> passive(WorkloadSpec spec) {
        return new TreeSet<>(spec.template().guard().map(Guard::passive).orElse(List.of()));
    }

    private static boolean asksForReadyStandbys(WorkloadSpec spec) {
        return spec instanceof ServiceSpec && standbys(spec) > 0;
    }

    private static int standbys(WorkloadSpec spec) {
        return spec.template().guard().map(guard -> guard.standbys()).orElse(0);
    }
}
