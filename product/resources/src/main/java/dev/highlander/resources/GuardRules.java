package dev.highlander.resources;

import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds what cannot be guarded. */
public final class GuardRules {
    private GuardRules() {}

    /**
     * Something that defeats the guard.
     *
     * @param field its path
     * @param expected the remedy
     */
    public record Obstacle(String field, String found, String expected) {}

    /**
     * What is wrong with a pod; paths begin below its spec.
     *
     * @param readyStandbys whether its liveness and readiness probes will be wrapped, as they are for the standbys of a Deployment or StatefulSet
     */
    public static List<Obstacle> of(PodSpec pod, Optional<Container> main, boolean readyStandbys) {
        List<Obstacle> obstacles = new ArrayList<>();
        if (Boolean.TRUE.equals(pod.getShareProcessNamespace())) {
            obstacles.add(new Obstacle("shareProcessNamespace", "true",
                    "expected it to be left out: the guard's gate must be PID 1 to stop every process"));
        }
        if (Boolean.TRUE.equals(pod.getHostPID())) {
            obstacles.add(new Obstacle("hostPID", "true",
                    "expected it to be left out: the guard's gate must be PID 1 to stop every process"));
        }
        main.ifPresent(container -> {
            String path = "containers[" + pod.getContainers().indexOf(container) + "].";
            if (readyStandbys) {
                checkProbe(container.getLivenessProbe(), path + "livenessProbe", obstacles);
                checkProbe(container.getReadinessProbe(), path + "readinessProbe", obstacles);
            }
            if (container.getLifecycle() != null && container.getLifecycle().getPostStart() != null
                    && container.getLifecycle().getPostStart().getHttpGet() != null
                    && "HTTPS".equals(container.getLifecycle().getPostStart().getHttpGet().getScheme())) {
                obstacles.add(new Obstacle(path + "lifecycle.postStart", "HTTPS",
                        "expected `exec` or plain HTTP with a guard"));
            }
        });
        return obstacles;
    }

    /** What is wrong with a workload; nothing if it has no guard. */
    static List<Obstacle> of(WorkloadSpec spec) {
        PodTemplate template = spec.template();
        if (template.guard().isEmpty()) {
            return List.of();
        }
        Guard guard = template.guard().get();
        List<Obstacle> obstacles = new ArrayList<>();
        if (!Guard.isValidLease(guard.leaseDuration())) {
            obstacles.add(new Obstacle("guard.leaseDuration", Spans.format(guard.leaseDuration()),
                    "expected " + Spans.format(Guard.SHORTEST_LEASE) + " to " + Spans.format(Guard.LONGEST_LEASE)));
        }
        if (guard.standbys() > 0 && (spec instanceof CronJobSpec || spec instanceof PersistentSpec)) {
            obstacles.add(new Obstacle("guard.standbys", Integer.toString(guard.standbys()),
                    "expected 0: only processes and services have standbys"));
        }
        if (spec instanceof ServiceSpec service && service.replicas() > 1) {
            obstacles.add(new Obstacle("replicas", Integer.toString(service.replicas()),
                    "expected 0 or 1 with a guard; for pods that wait, set `guard.standbys`"));
        }
        if (spec instanceof CronJobSpec cron && cron.concurrencyPolicy() == ConcurrencyPolicy.Allow) {
            obstacles.add(new Obstacle("concurrencyPolicy", "Allow",
                    "expected `Forbid` or `Replace` with a guard, which lets one run at a time"));
        }
        if (template.script().isEmpty() && template.command().isEmpty()
                && template.mainContainer().map(Container::getCommand).orElse(List.of()).isEmpty()) {
            obstacles.add(new Obstacle("command", "nothing",
                    "expected `command` or `script` with a guard, which cannot see the image's entry point"));
        }
        template.template().map(PodTemplateSpec::getSpec).stream()
                .flatMap(pod -> of(pod, template.mainContainer(), spec instanceof ServiceSpec && guard.standbys() > 0)
                        .stream())
                .forEach(found -> obstacles
                        .add(new Obstacle("template.spec." + found.field(), found.found(), found.expected())));
        return obstacles;
    }

    private static void checkProbe(@Nullable Probe probe, String path, List<Obstacle> obstacles) {
        if (probe != null && (probe.getGrpc() != null
                || (probe.getHttpGet() != null && "HTTPS".equals(probe.getHttpGet().getScheme())))) {
            obstacles.add(new Obstacle(path, probe.getGrpc() != null ? "grpc" : "HTTPS",
                    "expected `exec`, `tcpSocket` or plain HTTP in a pod that may be a standby"));
        }
    }
}
