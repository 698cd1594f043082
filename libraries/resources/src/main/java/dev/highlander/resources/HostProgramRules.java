package dev.highlander.resources;

import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Retries;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates host programs and supplies their defaults. A host program is a workload without an image, which runs as a
 * plain process. If it has a guard but no {@code failover}, it runs as a container instead.
 */
final class HostProgramRules {
    private static final String HOST_ONLY = "only for a host program, which has no `image`; ";
    private static final String NO_MOUNTS = "a host program has no mounts of its own; use the machine's paths or `envFile`, or set `image` to run a container";
    private static final String ONE_COMMAND = "a host program is one command; use its script or another workload, or set `image` to run containers";
    private static final String CONTAINERS_ONLY = "a host program cannot have this; remove it, or set `image` to run a container";

    /** Receives what is wrong with the field at a path below the spec. */
    interface Refusals {
        void refuse(String field, String found, String expected);
    }

    private HostProgramRules() {}

    static void check(WorkloadSpec spec, Refusals refusals) {
        PodTemplate template = spec.template();
        if (!template.isHostProgram()) {
            checkContainer(spec, refusals);
            return;
        }
        String expectedImage = "expected an image here, or in the main container of `template`";
        if (!(spec instanceof ProcessSpec || spec instanceof CronJobSpec)) {
            refusals.refuse("image", "nothing", expectedImage);
        } else if (!template.hasCommand()) {
            refusals.refuse("image", "nothing", expectedImage + "; a host program needs `command` or `script`");
        } else {
            if (template.user().isPresent() && choosesUserById(template)) {
                refusals.refuse("user", template.user().get(),
                        "expected no `runAsUser` or `runAsNonRoot` beside it; remove one of the two");
            }
            checkServers(spec, refusals);
            if (template.isPlainProcess()) {
                checkPlainProcess(template, refusals);
            }
        }
    }

    /** The spec with the defaults of cron and supervisord: a run is not retried, and a process never gives up. */
    static WorkloadSpec withDefaults(WorkloadSpec spec, Value written, Origin origin) {
        if (!spec.template().isPlainProcess()) {
            return spec;
        }
        if (spec instanceof ProcessSpec process) {
            // In a custom resource the API server has filled in the default of containers.
            boolean unset = origin instanceof Origin.CustomResource
                    ? process.maxRestarts() == Retries.DEFAULT_MAX_RESTARTS
                    : written.member("maxRestarts").isEmpty();
            return unset ? process.with(process.template(), -1) : spec;
        }
        if (spec instanceof CronJobSpec cron && cron.limits().backoffLimit().isEmpty()) {
            return cron.with(cron.template(), cron.limits().withBackoffLimit(0));
        }
        return spec;
    }

    private static void checkContainer(WorkloadSpec spec, Refusals refusals) {
        PodTemplate template = spec.template();
        template.user().ifPresent(
                user -> refusals.refuse("user", user, HOST_ONLY + "in a container, set `securityContext.runAsUser`"));
        template.envFile()
                .ifPresent(file -> refusals.refuse("envFile", file, HOST_ONLY + "in a container, use `envFrom`"));
        template.server().ifPresent(
                server -> refusals.refuse("server", server, HOST_ONLY + "for a container, use `nodeSelector`"));
        if (template.failsOver()) {
            refusals.refuse("failover", "true", HOST_ONLY + "for a container, write `guard: {}`");
        }
        if (startsAtBoot(spec)) {
            refusals.refuse("startAtBoot", "true", HOST_ONLY + "remove one of the two");
        }
    }

    private static void checkServers(WorkloadSpec spec, Refusals refusals) {
        PodTemplate template = spec.template();
        if (template.failsOver() && template.guard().filter(Guard::optsOut).isPresent()) {
            refusals.refuse("guard.enabled", "false", "`failover` needs the guard; remove one of the two");
        }
        String nodeName = pod(template).getNodeName();
        if (nodeName != null && (template.failsOver() || template.server().isPresent())) {
            refusals.refuse("template.spec.nodeName", nodeName,
                    "expected none beside `failover` or `server`; name the machine in `server`");
        }
        if (startsAtBoot(spec) && (template.failsOver() || !template.isPlainProcess())) {
            refusals.refuse("startAtBoot", "true",
                    "a boot is that of one machine; remove `failover` and `guard`, and name the machine in `server`");
        }
    }

    private static boolean startsAtBoot(WorkloadSpec spec) {
        return spec instanceof ProcessSpec process && process.startAtBoot().orElse(false);
    }

    private static boolean choosesUserById(PodTemplate template) {
        var own = template.securityContext().orElse(null);
        var ofMain = main(template).getSecurityContext();
        var ofPod = pod(template).getSecurityContext();
        return (own != null && (own.runAsUser().isPresent() || own.runAsNonRoot().isPresent()))
                || (ofMain != null && (ofMain.getRunAsUser() != null || ofMain.getRunAsNonRoot() != null))
                || (ofPod != null && (ofPod.getRunAsUser() != null || ofPod.getRunAsNonRoot() != null));
    }

    private static void checkPlainProcess(PodTemplate template, Refusals refusals) {
        PodSpec pod = pod(template);
        Container main = main(template);
        String inMain = "template.spec.containers[" + pod.getContainers().indexOf(main) + "].";
        refuseEntries("configMaps", template.configMaps(), NO_MOUNTS, refusals);
        refuseEntries("secrets", template.secrets(), NO_MOUNTS, refusals);
        refuseEntries("template.spec.volumes", pod.getVolumes(), NO_MOUNTS, refusals);
        refuseEntries("sidecars", template.sidecars(), ONE_COMMAND, refusals);
        refuseEntries("template.spec.initContainers", pod.getInitContainers(), ONE_COMMAND, refusals);
        if (pod.getContainers().size() > 1) {
            refuseEntries("template.spec.containers", pod.getContainers(), ONE_COMMAND, refusals);
        }
        refuseEntries("template.spec.hostAliases", pod.getHostAliases(), CONTAINERS_ONLY, refusals);
        if (pod.getDnsConfig() != null) {
            refusals.refuse("template.spec.dnsConfig", "a mapping", CONTAINERS_ONLY);
        }
        refuseFlag("template.spec.automountServiceAccountToken", pod.getAutomountServiceAccountToken(), refusals);
        refuseFlag(inMain + "stdin", main.getStdin(), refusals);
        refuseFlag(inMain + "tty", main.getTty(), refusals);
        refuseFlag("securityContext.readOnlyRootFilesystem",
                template.securityContext().flatMap(SecurityContext::readOnlyRootFilesystem).orElse(false), refusals);
        if (main.getSecurityContext() != null) {
            refuseFlag(inMain + "securityContext.readOnlyRootFilesystem",
                    main.getSecurityContext().getReadOnlyRootFilesystem(), refusals);
        }
    }

    private static void refuseEntries(String field, List<?> entries, String remedy, Refusals refusals) {
        if (!entries.isEmpty()) {
            refusals.refuse(field, "a list of " + entries.size(), remedy);
        }
    }

    private static void refuseFlag(String field, @Nullable Boolean flag, Refusals refusals) {
        if (Boolean.TRUE.equals(flag)) {
            refusals.refuse(field, "true", CONTAINERS_ONLY);
        }
    }

    private static PodSpec pod(PodTemplate template) {
        return template.template().map(PodTemplateSpec::getSpec).orElseGet(PodSpec::new);
    }

    private static Container main(PodTemplate template) {
        return template.mainContainer().orElseGet(Container::new);
    }
}
