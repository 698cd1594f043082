package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds each {@link PodNotice} that applies to a pod's status. */
final class PodNotices {
    private static final int MAX_NAMED_PROCESSES = 20;

    private PodNotices() {}

    static void addTo(PodStatus status, Pod pod, ContainerRuntime runtime, PodState work) throws IOException {
        StartClaims.addTo(status, pod, work);
        if (hasNeverStarted(status, pod, work)) {
            PodNotice.NEVER_STARTED.set(status, "it was deleted before its node started the program");
        }
        if (HostProgram.hasMode(pod.getSpec(), HostProgram.Mode.PROCESS)) {
            PodNotice.COMMAND_PID.set(status, commandPid(status, pod, runtime));
            countShutdownRestart(status, pod);
        }
        PodNotice.PROCESSES_REMAIN.set(status,
                remaining(runtime.remainingProcesses(new PodUid(pod.getMetadata().getUid()))));
        PodNotice.START_HELD.set(status,
                work.held ? "its server has just started, and waits until the workloads in force are applied" : "");
        if (runtime.runsHostPrograms()) {
            PodNotice.START_FAILING.set(status, work.machineFault);
        }
        Map<String, Path> directories = work.volumes;
        if (directories != null) {
            PodNotice.CLAIM_NOT_MOUNTED.set(status,
                    runtime.lacks().contains(Lack.MOUNTS) ? unmountedClaim(pod, directories) : "");
        }
        PodNotice.LIMITS_IGNORED.set(status, ignoredLimits(pod, runtime.lacks()));
    }

    /** Only a claim makes a missing trace a proof. A pod that the node has refused has a reason, and may have started. */
    private static boolean hasNeverStarted(PodStatus status, Pod pod, PodState work) {
        if (!pod.isMarkedForDeletion() || !StartClaim.mustNotRepeat(pod) || work.programSpawned
                || !"Failed".equals(status.getPhase()) || status.getReason() != null) {
            return false;
        }
        return status.getContainerStatuses().stream().allMatch(container -> container.getState().getWaiting() != null);
    }

    /** A guard's init containers always have limits, which the user has not asked for. */
    static String ignoredLimits(Pod pod, Set<Lack> lacks) {
        if (!lacks.contains(Lack.LIMITS) || !HostProgram.isIn(pod.getSpec())) {
            return "";
        }
        boolean hasLimits = !PodLimits.of(pod).isEmpty()
                || pod.getSpec().getContainers().stream().anyMatch(UnsupportedFeatures::limited);
        return hasLimits
                ? "memoryLimit and cpuLimit are ignored on this server; run `up` as root with writable cgroups, or remove them"
                : "";
    }

    private static String commandPid(PodStatus status, Pod pod, ContainerRuntime runtime) throws IOException {
        for (ContainerStatus main : status.getContainerStatuses()) {
            if (main.getState().getRunning() != null) {
                Attempt attempt = new Attempt(new PodUid(pod.getMetadata().getUid()), main.getName(),
                        main.getRestartCount());
                return runtime.commandPid(attempt).map(String::valueOf).orElse("");
            }
        }
        return "";
    }

    /** A status shows only the last exit, so each such restart is counted as it is first reported. */
    private static void countShutdownRestart(PodStatus status, Pod pod) {
        if (pod.getStatus() == null || pod.getStatus().getContainerStatuses().isEmpty()) {
            return;
        }
        ContainerStatus reported = pod.getStatus().getContainerStatuses().getFirst();
        ContainerStatus main = status.getContainerStatuses().getFirst();
        ContainerStateTerminated exit = main.getLastState().getTerminated();
        if (exit != null && HostProgram.SHUT_DOWN.equals(exit.getReason())
                && main.getRestartCount() > reported.getRestartCount()) {
            PodNotice.SHUTDOWN_RESTARTS.set(status, Integer.toString(PodNotice.SHUTDOWN_RESTARTS.countOf(pod) + 1));
        }
    }

    private static String remaining(List<Long> pids) {
        if (pids.isEmpty()) {
            return "";
        }
        return "the command has exited; the run waits for its background processes, PID "
                + pids.stream().limit(MAX_NAMED_PROCESSES).map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Describes the first claim that a container expects at its mount path; empty if there is none. */
    static String unmountedClaim(Pod pod, Map<String, Path> directories) {
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getPersistentVolumeClaim() == null) {
                continue;
            }
            String variable = Mount.variable(volume.getName());
            for (Container container : ClientReferences.containers(pod)) {
                for (VolumeMount mount : container.getVolumeMounts()) {
                    if (mount.getName().equals(volume.getName()) && !mentions(container, variable)) {
                        return "this machine allows no mounts, so what container " + container.getName() + " writes to "
                                + mount.getMountPath() + " is not in volume " + volume.getName()
                                + "; make its command use $"
                                + variable + ", which is " + directories.get(volume.getName());
                    }
                }
            }
        }
        return "";
    }

    private static boolean mentions(Container container, String variable) {
        List<String> texts = new ArrayList<>(container.getCommand());
        texts.addAll(container.getArgs());
        container.getEnv().forEach(entry -> texts.add(entry.getName() + "=" + entry.getValue()));
        return texts.stream().anyMatch(text -> text.contains(variable));
    }
}
