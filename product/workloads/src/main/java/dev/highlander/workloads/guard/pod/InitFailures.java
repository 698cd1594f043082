package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the containers whose init system has exited because the gate is PID 1. After its restart such a container can look healthy although its
 * service cannot bind its port. The evidence is the gate's termination message, which the kubelet keeps until the container's next exit. Pure.
 */
public final class InitFailures {
    public static final String PID_NAMESPACE = "HIGHLANDER_PID_NAMESPACE";
    public static final String REMEDY = "Set `command` to the service itself, or add the capability SYS_ADMIN and set "
            + PID_NAMESPACE + "=true";
    /** The beginnings of the two messages in the gate's {@code init.c}. */
    private static final Pattern MESSAGE = Pattern
            .compile("^(?<init>[\\w-]{1,15}) (?:has failed, probably because it is not|(?<denied>must be)) PID 1");

    private InitFailures() {}

    /** With cause and remedy. They name no pod, so the pods of one template share a warning. */
    public static List<String> warnings(List<Pod> pods) {
        return pods.stream().flatMap(pod -> Stream.ofNullable(pod.getStatus()))
                .flatMap(status -> Stream.concat(status.getInitContainerStatuses().stream(),
                        status.getContainerStatuses().stream()))
                .flatMap(InitFailures::warningOf).distinct().sorted().toList();
    }

    private static Stream<String> warningOf(ContainerStatus container) {
        return Stream.concat(Stream.ofNullable(container.getState()), Stream.ofNullable(container.getLastState()))
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .flatMap(exit -> Stream.ofNullable(exit.getMessage()))
                .flatMap(message -> MESSAGE.matcher(message).results()).limit(1)
                .map(message -> "container " + container.getName() + ": " + explain(message));
    }

    private static String explain(MatchResult message) {
        if (message.group("denied") != null) {
            return message.group("init") + " keeps failing, because it is not PID 1 under the guard, and the container"
                    + " may not create a PID namespace. " + REMEDY;
        }
        return message.group("init") + " has exited, probably because it is not PID 1 under the guard. It restarts in a"
                + " PID namespace of its own, where ping and ports below 1024 may fail without SYS_ADMIN. " + REMEDY
                + ". For the ports alone, set the pod's sysctl net.ipv4.ip_unprivileged_port_start to 0";
    }
}
