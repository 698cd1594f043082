package dev.highlander.workloads.pipeline.render;

import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import dev.highlander.host.RestartDelay;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Turns the pod of a workload without an image into that of a {@link HostProgram}. */
final class HostPod {
    private HostPod() {}

    /** Changes the pod in place if the workload is a host program, and returns it. */
    static PodTemplateSpec of(PodTemplateSpec pod, WorkloadSpec spec) {
        PodTemplate template = spec.template();
        if (!template.isHostProgram()) {
            return pod;
        }
        HostProgram.Mode mode = mode(spec);
        Container main = PodTemplates.main(pod);
        main.setImage(HostProgram.NO_IMAGE);
        new HostProgram(mode, template.user().orElse(""), template.envFile().orElse("")).applyTo(pod.getSpec(), main);
        pod.getSpec().setDnsPolicy("Default");
        if (mode.isPlainProcess()) {
            pod.getSpec().setAutomountServiceAccountToken(false);
        }
        if (template.failsOver()) {
            // Safeguards replace this label, which fingerprints cover.
            pod.getSpec().getNodeSelector().put(HostProgram.FAILOVER_NODE_LABEL, "true");
        }
        return pod;
    }

    /** Tells the node of the fields that only a process has. */
    static void annotate(PodTemplateSpec pod, ProcessSpec spec) {
        if (spec.stopAsGroup().orElse(false)) {
            PodTemplates.annotate(pod.getMetadata(), HostProgram.STOP_AS_GROUP, "true");
        }
        if (spec.stdin().orElse(false)) {
            PodTemplates.annotate(pod.getMetadata(), HostProgram.STDIN, "true");
        }
        if (spec.restartDelay().isPresent() && spec.restartPolicy() != RestartPolicy.Never) {
            PodTemplates.annotate(pod.getMetadata(), RestartDelay.ANNOTATION,
                    Long.toString(spec.restartDelay().get().toMillis()));
        }
    }

    /** A host program's limits are ceilings, as under systemd. Without a request, the API server would reserve each limit. */
    static void reserveOnlyRequests(PodTemplateSpec pod) {
        ResourceRequirements resources = PodTemplates.main(pod).getResources();
        if (!HostProgram.isIn(pod.getSpec()) || resources == null) {
            return;
        }
        Map<String, Quantity> requests = new TreeMap<>(resources.getRequests());
        // The request for any other resource must equal its limit.
        for (String name : List.of("cpu", "memory", "ephemeral-storage")) {
            if (resources.getLimits().containsKey(name)) {
                requests.putIfAbsent(name, new Quantity("0"));
            }
        }
        resources.setRequests(requests);
    }

    /** A pod with {@code failover} goes only to a server that holds its own lease. */
    static void selectServersWithLease(PodSpec pod) {
        if (HostProgram.needsOldServer(pod)) {
            pod.getNodeSelector().remove(HostProgram.FAILOVER_NODE_LABEL);
            pod.getNodeSelector().put(HostProgram.LEASE_NODE_LABEL, "true");
        }
    }

    /** Whether the node itself signals the programs of a script. A shell that passed the signal on would repeat it. */
    static boolean signalsAllProcesses(WorkloadSpec spec, Container main) {
        HostSignal signal = HostProgram.stopSignalOf(main).orElse(HostSignal.TERM);
        return spec.template().isPlainProcess() && (mode(spec).isRun() || signal != HostSignal.TERM);
    }

    private static HostProgram.Mode mode(WorkloadSpec spec) {
        if (!spec.template().isPlainProcess()) {
            return HostProgram.Mode.CONTAINER;
        }
        if (spec instanceof CronJobSpec cron) {
            return cron.concurrencyPolicy() == ConcurrencyPolicy.Allow
                    ? HostProgram.Mode.CONCURRENT_RUN
                    : HostProgram.Mode.EXCLUSIVE_RUN;
        }
        return HostProgram.Mode.PROCESS;
    }
}
