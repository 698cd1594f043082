package dev.highlander.workloads.pipeline.render;

import dev.highlander.host.HostProgram;
import dev.highlander.host.StartClaim;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.Script;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.Sidecar;
import dev.highlander.resources.UpdateStrategy;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.internal.HiddenFailures;
import dev.highlander.resources.internal.Retries;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the controller adds to a rendered object so that its pods run once and stop cleanly. None of it is part of the fingerprint, so it restarts no
 * pod of an earlier version.
 *
 * @param program the {@link PodTemplates#program} of the plain object
 * @param template the {@link PodTemplates#fingerprint} of the plain object
 * @param modernCluster whether the cluster has native sidecars, scheduling gates and {@code podReplacementPolicy}: Kubernetes 1.29 or later
 */
public record Safeguards(String program, String template, boolean modernCluster) {
    /** Rises whenever a release adds something to every CronJob. */
    private static final String CRON_VERSION = "2";
    /** The same with {@code failover}. Each release rewrites the other's, so that its runs go to servers of its own kind. */
    private static final String FAILOVER_CRON_VERSION = "3";

    /** Ends {@link Marks#SAFEGUARDS} if the script has got checks. The fingerprint is the same with {@code strict: false}, which removes them. */
    private static final String CHECKED = "+checks";

    /** Whether an object's script has checks that its spec has turned off since. */
    public static boolean hasUnwantedChecks(HasMetadata main, WorkloadSpec spec) {
        return hasChecks(main) && !addsChecks(spec);
    }

    /** Whether an object's script has checks exactly if its spec needs them. */
    public static boolean hasChecksOf(HasMetadata main, WorkloadSpec spec) {
        return hasChecks(main) == addsChecks(spec);
    }

    private static boolean hasChecks(HasMetadata main) {
        return new MarkedObject(main).annotation(Marks.SAFEGUARDS).endsWith(CHECKED);
    }

    private static boolean addsChecks(WorkloadSpec spec) {
        Script script = spec.template().script().orElse(null);
        if (script == null) {
            return false;
        }
        HiddenFailures failures = new HiddenFailures(script);
        return failures.addsChecks() || failures.needsPipefail();
    }

    /** Whether a CronJob was rendered with these safeguards. */
    public boolean areAppliedTo(CronJob cron) {
        MarkedObject marked = new MarkedObject(cron);
        return marked.annotation(Marks.TEMPLATE).equals(template)
                && marked.annotation(Marks.SAFEGUARDS).startsWith(cronVersion(cron));
    }

    /** Changes a freshly rendered main object in place. */
    public void applyTo(HasMetadata main, WorkloadSpec spec) {
        PodTemplateSpec pod = PodTemplates.of(main).orElseThrow();
        PodTemplates.annotate(pod.getMetadata(), Marks.PROGRAM, program);
        Container container = PodTemplates.main(pod);
        spec.template().script().ifPresent(
                script -> ScriptRunner.applyTo(container, script, HostPod.signalsAllProcesses(spec, container)));
        HostPod.reserveOnlyRequests(pod);
        HostPod.selectServersWithLease(pod.getSpec());
        // With 0, every deletion is a forced one: the pod is gone before its node has stopped the process.
        pod.getSpec().setTerminationGracePeriodSeconds(Math.max(1, pod.getSpec().getTerminationGracePeriodSeconds()));
        if (modernCluster && !"Always".equals(pod.getSpec().getRestartPolicy())) {
            useNativeSidecars(pod.getSpec(), spec.template().sidecars());
        }
        if (modernCluster && spec instanceof ServiceSpec service
                && !service.updateStrategy().equals(Optional.of(UpdateStrategy.RollingUpdate))) {
            addSchedulingGate(pod.getSpec());
        }
        if (spec instanceof CronJobSpec cron && !Retries.areInPlace(cron)) {
            pod.getSpec().setRestartPolicy(RestartPolicy.Never.name());
        }
        if (spec instanceof ProcessSpec process && startsOnce(process)) {
            PodTemplates.annotate(pod.getMetadata(), StartClaim.START_ONCE, "true");
        }
        if (main instanceof CronJob cron) {
            takeOverScheduling(cron);
        }
        if (addsChecks(spec)) {
            PodTemplates.annotate(main.getMetadata(), Marks.SAFEGUARDS,
                    (main instanceof CronJob cron ? cronVersion(cron) : "") + CHECKED);
        }
        if (!(main instanceof Pod)) {
            PodTemplates.annotate(main.getMetadata(), Marks.TEMPLATE, template);
        }
    }

    private static String cronVersion(CronJob cron) {
        return HostProgram.failsOver(PodTemplates.of(cron).orElseThrow().getSpec())
                ? FAILOVER_CRON_VERSION
                : CRON_VERSION;
    }

    /** Only a reboot erases the trace of a start, and after that a process with {@code startAtBoot} is due again anyway. */
    private static boolean startsOnce(ProcessSpec process) {
        return process.restartPolicy() == RestartPolicy.Never && process.maxRestarts() == 0
                && !process.startAtBoot().orElse(false);
    }

    /** The kubelet restarts a native sidecar when it fails, and stops it when the main container has ended. */
    private static void useNativeSidecars(PodSpec pod, List<Sidecar> sidecars) {
        List<Container> containers = new ArrayList<>();
        List<Container> init = new ArrayList<>(pod.getInitContainers());
        for (Container container : pod.getContainers()) {
            if (sidecars.stream().anyMatch(sidecar -> sidecar.name().equals(container.getName()))) {
                container.setRestartPolicy("Always");
                init.add(container);
            } else {
                containers.add(container);
            }
        }
        pod.setContainers(containers);
        pod.setInitContainers(init);
    }

    /** At any number of replicas, so that scaling does not change the template. A gated pod may not name its node, but may select it. */
    static void addSchedulingGate(PodSpec pod) {
        pod.setSchedulingGates(Stream
                .concat(pod.getSchedulingGates().stream(), Stream.of(new PodSchedulingGate(Marks.GATE))).toList());
        if (pod.getNodeName() != null && !pod.getNodeName().isEmpty()) {
            pod.setAffinity(new AffinityBuilder(pod.getAffinity()).withNewNodeAffinity()
                    .withNewRequiredDuringSchedulingIgnoredDuringExecution()
                    .addNewNodeSelectorTerm().addNewMatchField().withKey("metadata.name").withOperator("In")
                    .withValues(pod.getNodeName())
                    .endMatchField().endNodeSelectorTerm().endRequiredDuringSchedulingIgnoredDuringExecution()
                    .endNodeAffinity().build());
            pod.setNodeName(null);
        }
    }

    /** Every Job of the template begins suspended, also one from {@code kubectl create job --from}, until the leader admits it. */
    private void takeOverScheduling(CronJob cron) {
        PodTemplates.annotate(cron.getMetadata(), Marks.SUSPENDED, String.valueOf(cron.getSpec().getSuspend()));
        PodTemplates.annotate(cron.getMetadata(), Marks.SAFEGUARDS, cronVersion(cron));
        cron.getSpec().setSuspend(true);
        var job = cron.getSpec().getJobTemplate();
        job.getSpec().setSuspend(true);
        PodTemplates.annotate(job.getMetadata(), Marks.ADMITTED, Marks.PENDING);
        PodTemplates.annotate(job.getMetadata(), Marks.TEMPLATE, template);
        if (!modernCluster) {
            job.getSpec().setPodReplacementPolicy(null);
        }
    }
}
