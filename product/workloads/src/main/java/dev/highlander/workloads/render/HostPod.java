package dev.highlander.workloads.render;

import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.WorkloadSpec;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;

/** Turns the pod of a workload without an image into that of a {@link HostProgram}. */
final class HostPod {
    /** A container must name an image. The domain is reserved, so no other runtime can pull one by mistake. */
    private static final String NO_IMAGE = "highlander.invalid/host-program";

    private HostPod() {}

    /** Changes the pod in place if the workload is a host program, and returns it. */
    static PodTemplateSpec of(PodTemplateSpec pod, WorkloadSpec spec) {
        PodTemplate template = spec.template();
        if (!template.isHostProgram()) {
            return pod;
        }
        HostProgram.Mode mode = mode(spec);
        Container main = PodTemplates.main(pod);
        main.setImage(NO_IMAGE);
        new HostProgram(mode, template.user().orElse(""), template.envFile().orElse("")).applyTo(pod.getSpec(), main);
        pod.getSpec().setDnsPolicy("Default");
        if (mode.isPlainProcess()) {
            pod.getSpec().setAutomountServiceAccountToken(false);
        }
        return pod;
    }

    /** Whether the node sends the stop signal to all processes, so that a script needs no shell to pass it on. */
    static boolean signalsAllProcesses(WorkloadSpec spec) {
        return spec.template().isHostProgram() && mode(spec).isRun();
    }

    private static HostProgram.Mode mode(WorkloadSpec spec) {
        if (spec.template().guard().filter(guard -> !guard.optsOut()).isPresent()) {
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
