package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The probes of a worker's container. A probe that nobody answers would kill the worker, so they are added only where the program is known to
 * serve them, or the template asks for them with a port named {@value #PORT_NAME}. Pure.
 */
final class WorkerProbes {
    private static final String PORT_NAME = "shard-health";
    private static final int PORT = 9781;
    private static final String VARIABLE = "HIGHLANDER_HEALTH_PORT";
    /** The tags of releases whose workers serve no probes. */
    private static final Pattern OLD_RELEASE = Pattern.compile(".*:v?0\\.[123]\\.[^/]*");

    private WorkerProbes() {}

    /** Adds the probes that the worker's container lacks. */
    static void add(PodSpec pod, Container worker, ShardConfigSpec spec, ManagerSettings settings) {
        if (port(worker).isEmpty() && isKnownToServe(pod, spec, settings)) {
            worker.getPorts().add(new ContainerPortBuilder().withName(PORT_NAME).withContainerPort(PORT).build());
        }
        port(worker).ifPresent(port -> {
            worker.getEnv().removeIf(own -> VARIABLE.equals(own.getName()));
            worker.getEnv().add(new EnvVar(VARIABLE, String.valueOf(port.getContainerPort()), null));
            // A JVM with a tenth of a core takes minutes to start.
            worker.setStartupProbe(Objects.requireNonNullElse(worker.getStartupProbe(), probe("/healthz", 2, 150)));
            worker.setLivenessProbe(Objects.requireNonNullElse(worker.getLivenessProbe(), probe("/healthz", 10, 6)));
            worker.setReadinessProbe(Objects.requireNonNullElse(worker.getReadinessProbe(), probe("/readyz", 5, 3)));
        });
    }

    /**
     * Whether the default probe port is usable. A custom manager command may run workers as processes on one machine,
     * which cannot share a port; neither can hostNetwork pods.
     */
    private static boolean isKnownToServe(PodSpec pod, ShardConfigSpec spec, ManagerSettings settings) {
        return WorkerPod.hasDefaultImage(spec) && !OLD_RELEASE.matcher(settings.image()).matches()
                && settings.command().equals(ManagerSettings.DEFAULT.command())
                && !Boolean.TRUE.equals(pod.getHostNetwork());
    }

    private static Optional<ContainerPort> port(Container worker) {
        return worker.getPorts().stream().filter(port -> PORT_NAME.equals(port.getName())).findFirst();
    }

    private static Probe probe(String path, int periodSeconds, int failures) {
        return new ProbeBuilder().withNewHttpGet().withPath(path).withPort(new IntOrString(PORT_NAME)).endHttpGet()
                .withPeriodSeconds(periodSeconds).withTimeoutSeconds(5).withFailureThreshold(failures).build();
    }
}
