package dev.highlander.host;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a node of the embedded cluster runs a pod as a host program, which is a plain process without
 * a container.
 *
 * <p>The pod selects {@link #NODE_LABEL}, and carries the settings as environment variables. They are not annotations,
 * because anyone who may patch a pod could then change its user.
 *
 * @param user the name of the account; empty for the node's own
 * @param envFile the path of a file of variables; empty for none
 * @param stopSignal the container's {@code lifecycle.stopSignal}, which {@link #applyTo} leaves as it is
 */
public record HostProgram(Mode mode, String user, String envFile, HostSignal stopSignal) {
    /** Has the value {@code true} on the nodes that can run host programs. */
    public static final String NODE_LABEL = "highlander.plexobject.io/host-programs";
    /** Has the value {@code true} on the nodes that can hold a server's lease, which takes root. */
    public static final String LEASE_NODE_LABEL = "highlander.plexobject.io/server-lease";
    /** What the nodes and pods of 0.10.0 have instead. Fingerprints are taken with this label, so that they stay the same. */
    public static final String FAILOVER_NODE_LABEL = "highlander.plexobject.io/host-failover";
    /** Annotation with the value {@code true}: the program's process group gets its stop signal at once. */
    public static final String STOP_AS_GROUP = "highlander.plexobject.io/stop-as-group";
    /** Annotation with the value {@code true}: the program's standard input stays open, and is empty. */
    public static final String STDIN = "highlander.plexobject.io/stdin";
    /** A container must name an image. The domain is reserved, so no other runtime can pull one by mistake. */
    public static final String NO_IMAGE = "highlander.invalid/host-program";
    /** A process that has run for this long has started successfully, so its exit is no sign of a crash loop. */
    public static final Duration STARTED_AFTER = Duration.ofSeconds(10);

    /** The reason of an exit with 0 before {@link #STARTED_AFTER} that the node takes for the end of a worker's quota. */
    public static final String RECYCLED = "Recycled";
    /** The reason of an exit that an orderly shutdown of the node has caused. */
    public static final String SHUT_DOWN = "NodeShutdown";
    /** The message of an exit with 0 before {@link #STARTED_AFTER} that has left other processes behind. */
    public static final String WENT_TO_BACKGROUND = "the command exited at its start and left processes in the background, which were killed;"
            + " keep the program in the foreground, as with `nginx -g 'daemon off;'`";

    /** The message of an exit after which the gate had to kill a process. */
    public static final String KILLED = "it had not ended after its grace period, and was killed";

    private static final String MODE = "HIGHLANDER_HOST_MODE";
    private static final String USER = "HIGHLANDER_HOST_USER";
    private static final String ENV_FILE = "HIGHLANDER_HOST_ENV_FILE";

    /** The variables with the settings, which the program itself does not get. */
    public static final Set<String> VARIABLES = Set.of(MODE, USER, ENV_FILE, ProgramLock.VARIABLE);

    /** What happens to the processes that the command has started, when the command exits. The names are stored. */
    public enum Mode {
        /** They are killed. */
        PROCESS,
        /** The run lasts until the command's session is empty. */
        EXCLUSIVE_RUN,
        /** They stay, as under cron. */
        CONCURRENT_RUN,
        /** A program with a guard and without {@code failover}, which is a container. They are killed. */
        CONTAINER;

        public boolean isPlainProcess() {
            return this != CONTAINER;
        }

        public boolean isRun() {
            return this == EXCLUSIVE_RUN || this == CONCURRENT_RUN;
        }
    }

    /** For a program that is stopped by SIGTERM. */
    public HostProgram(Mode mode, String user, String envFile) {
        this(mode, user, envFile, HostSignal.TERM);
    }

    /** The settings of a container; empty for an ordinary one. */
    public static Optional<HostProgram> of(PodSpec pod, Container container) {
        if (isIn(pod)) {
            for (Mode mode : Mode.values()) {
                if (mode.name().equals(variable(container, MODE))) {
                    return Optional.of(new HostProgram(mode, variable(container, USER), variable(container, ENV_FILE),
                            stopSignalOf(container).orElse(HostSignal.TERM)));
                }
            }
        }
        return Optional.empty();
    }

    /** A container's {@code lifecycle.stopSignal}; empty if it has none that can stop a host program. */
    public static Optional<HostSignal> stopSignalOf(Container container) {
        if (container.getLifecycle() == null || container.getLifecycle().getStopSignal() == null) {
            return Optional.empty();
        }
        return HostSignal.parse(container.getLifecycle().getStopSignal()).filter(HostSignal::canStop);
    }

    /** Whether a pod needs a node that runs host programs. */
    public static boolean isIn(@Nullable PodSpec pod) {
        return pod != null && pod.getNodeSelector() != null && pod.getNodeSelector().containsKey(NODE_LABEL);
    }

    /** Whether a pod's program has {@code failover} among several servers. */
    public static boolean failsOver(PodSpec pod) {
        return isIn(pod) && selectsFailover(pod.getNodeSelector());
    }

    static boolean selectsFailover(Map<String, String> nodeSelector) {
        return nodeSelector.containsKey(LEASE_NODE_LABEL) || nodeSelector.containsKey(FAILOVER_NODE_LABEL);
    }

    /** Whether a pod with {@code failover} can be scheduled only to a server of 0.10.0. */
    public static boolean needsOldServer(@Nullable PodSpec pod) {
        return pod != null && isIn(pod) && pod.getNodeSelector().containsKey(FAILOVER_NODE_LABEL);
    }

    /** Whether a pod is an attempt of a cron job's run. Its history has the routine steps, so they get no events. */
    public static boolean isRun(@Nullable PodSpec pod) {
        return pod != null && (hasMode(pod, Mode.EXCLUSIVE_RUN) || hasMode(pod, Mode.CONCURRENT_RUN));
    }

    /** The same for a Job. */
    public static boolean isRun(Job job) {
        return isRun(job.getSpec().getTemplate().getSpec());
    }

    /** Whether a pod's program has this mode. */
    public static boolean hasMode(PodSpec pod, Mode mode) {
        return isIn(pod)
                && pod.getContainers().stream().anyMatch(container -> mode.name().equals(variable(container, MODE)));
    }

    /** Writes the settings into a pod and one of its containers. */
    public void applyTo(PodSpec pod, Container container) {
        Map<String, String> selector = new TreeMap<>(
                requireNonNullElse(pod.getNodeSelector(), Map.<String, String>of()));
        selector.put(NODE_LABEL, "true");
        pod.setNodeSelector(selector);
        pod.setHostNetwork(true);

        List<EnvVar> variables = new ArrayList<>(container.getEnv());
        variables.removeIf(variable -> VARIABLES.contains(String.valueOf(variable.getName())));
        variables.add(new EnvVar(MODE, mode.name(), null));
        if (!user.isEmpty()) {
            variables.add(new EnvVar(USER, user, null));
        }
        if (!envFile.isEmpty()) {
            variables.add(new EnvVar(ENV_FILE, envFile, null));
        }
        container.setEnv(variables);
    }

    /** Only literal values count, so that an edit of a ConfigMap cannot change a setting. */
    static String variable(Container container, String name) {
        for (EnvVar variable : requireNonNullElse(container.getEnv(), List.<EnvVar>of())) {
            if (name.equals(variable.getName())) {
                return requireNonNullElse(variable.getValue(), "");
            }
        }
        return "";
    }
}
