package dev.highlander.resources;

import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
     * What is wrong with a pod.
     *
     * @deprecated every probe and hook can be guarded, so only the pod counts; use {@link #of(PodSpec)}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static List<Obstacle> of(PodSpec pod, Optional<Container> main, boolean readyStandbys) {
        return of(pod);
    }

    /** What is wrong with a pod; paths begin below its spec. */
    public static List<Obstacle> of(PodSpec pod) {
        List<Obstacle> obstacles = new ArrayList<>();
        if (Boolean.TRUE.equals(pod.getShareProcessNamespace())) {
            obstacles.add(new Obstacle("shareProcessNamespace", "true",
                    "expected it to be left out: the guard's gate must be PID 1 to stop every process"));
        }
        if (Boolean.TRUE.equals(pod.getHostPID())) {
            obstacles.add(new Obstacle("hostPID", "true",
                    "expected it to be left out: the guard's gate must be PID 1 to stop every process"));
        }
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
                .flatMap(pod -> of(pod).stream())
                .forEach(found -> obstacles
                        .add(new Obstacle("template.spec." + found.field(), found.found(), found.expected())));
        return obstacles;
    }
}
