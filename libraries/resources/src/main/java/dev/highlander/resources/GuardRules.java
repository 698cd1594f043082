package dev.highlander.resources;

import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides whether a workload gets a {@link Guard}, and finds the settings that would keep the guard from working. */
public final class GuardRules {
    /** A lost lease interrupts a run, and that is lost work, so a job with {@code failover} outlasts a longer silence than a worker. */
    private static final Guard HOST_JOB = new Guard(Duration.ofSeconds(60), 0, Optional.empty(), Optional.empty(),
            Optional.empty(), List.of(), Optional.empty());

    private GuardRules() {}

    /**
     * A setting that keeps the guard from working.
     *
     * @param field the setting's field path
     * @param expected the remedy
     */
    public record Obstacle(String field, String found, String expected) {}

    /** Returns the settings of a pod that keep the guard from working. Field paths are relative to the pod's spec. */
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

    /**
     * Returns a copy of the spec with its effective guard.
     *
     * <p>A workload that opts out has no guard. If {@code byDefault} is true, a workload without guard settings gets
     * {@link Guard#DEFAULT}, except in three cases:
     *
     * <ul>
     * <li>One of its settings would keep the guard from working.
     * <li>It has no command, so the guard would have to read the entry point from the image's registry.
     * <li>It is a host program, which a guard would turn into a container.
     * </ul>
     */
    public static WorkloadSpec resolve(WorkloadSpec spec, boolean byDefault) {
        return resolve(spec, byDefault, false);
    }

    /**
     * Like {@link #resolve(WorkloadSpec, boolean)}, but also handles a cluster with a single server. There
     * {@code failover} has no effect, and is removed. In other clusters {@code failover} implies a guard, unless the
     * concurrency policy {@code Allow} lets runs overlap anyway.
     *
     * @param singleServer whether the cluster is one {@code highlander up} with its own store
     */
    public static WorkloadSpec resolve(WorkloadSpec spec, boolean byDefault, boolean singleServer) {
        PodTemplate template = spec.template();
        if (template.failsOver() && singleServer) {
            return spec.with(template.withoutFailover());
        }
        if (template.failsOver()) {
            Guard options = template.guard().orElse(spec instanceof CronJobSpec ? HOST_JOB : Guard.DEFAULT);
            return spec.with(template.withGuard(allowsOverlap(spec) ? Optional.empty() : Optional.of(options)));
        }
        if (template.guard().isPresent()) {
            return template.guard().get().optsOut() ? spec.with(template.withGuard(Optional.empty())) : spec;
        }
        if (!byDefault || !template.hasCommand() || template.isHostProgram()) {
            return spec;
        }
        WorkloadSpec guarded = spec.with(template.withGuard(Optional.of(Guard.DEFAULT)));
        return of(guarded).isEmpty() ? guarded : spec;
    }

    /** Returns the settings of a workload that keep its guard from working. The list is empty if it has no guard. */
    static List<Obstacle> of(WorkloadSpec spec) {
        PodTemplate template = spec.template();
        if (template.guard().map(Guard::optsOut).orElse(!template.failsOver())) {
            return List.of();
        }
        Guard guard = template.guard().orElse(Guard.DEFAULT);
        List<Obstacle> obstacles = new ArrayList<>();
        if (!Guard.isValidLease(guard.leaseDuration())) {
            obstacles.add(new Obstacle("guard.leaseDuration", Spans.format(guard.leaseDuration()),
                    "expected " + Spans.format(Guard.SHORTEST_LEASE) + " to " + Spans.format(Guard.LONGEST_LEASE)));
        }
        guard.outageTolerance().filter(tolerance -> !Guard.isValidOutageTolerance(tolerance, guard.leaseDuration()))
                .ifPresent(tolerance -> obstacles.add(new Obstacle("guard.outageTolerance", Spans.format(tolerance),
                        "expected 0s for no witnesses, or " + Spans.format(guard.leaseDuration().multipliedBy(2))
                                + " (two leases) to " + Spans.format(Guard.LONGEST_OUTAGE_TOLERANCE))));
        if (guard.standbys() > 0 && (spec instanceof CronJobSpec || spec instanceof PersistentSpec)) {
            obstacles.add(new Obstacle("guard.standbys", Integer.toString(guard.standbys()),
                    "expected 0: only processes and services have standbys"));
        }
        if (spec instanceof ServiceSpec service && service.replicas() > 1) {
            obstacles.add(new Obstacle("replicas", Integer.toString(service.replicas()),
                    "expected 0 or 1 with a guard; for pods that wait, set `guard.standbys`"));
        }
        if (allowsOverlap(spec) && !template.failsOver()) {
            obstacles.add(new Obstacle("concurrencyPolicy", "Allow",
                    "expected `Forbid` or `Replace` with a guard, which lets one run at a time"));
        }
        template.template().map(PodTemplateSpec::getSpec).stream()
                .flatMap(pod -> of(pod).stream())
                .forEach(found -> obstacles
                        .add(new Obstacle("template.spec." + found.field(), found.found(), found.expected())));
        obstacles.addAll(ofPassive(template, guard.passive()));
        return Collections.unmodifiableList(obstacles);
    }

    private static boolean allowsOverlap(WorkloadSpec spec) {
        return spec instanceof CronJobSpec cron && cron.concurrencyPolicy() == ConcurrencyPolicy.Allow;
    }

    private static List<Obstacle> ofPassive(PodTemplate template, List<String> passive) {
        String main = template.mainContainer().map(Container::getName).orElse("main");
        List<String> others = Stream.concat(
                template.template().map(PodTemplateSpec::getSpec).stream()
                        .flatMap(pod -> Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream()))
                        .map(Container::getName),
                template.sidecars().stream().map(Sidecar::name))
                .filter(name -> name != null && !name.equals(main)).distinct().toList();
        String remedy = others.isEmpty()
                ? "expected it to be left out: the pod has no sidecar or init container"
                : "expected the name of a sidecar or init container: " + String.join(", ", others);
        return IntStream.range(0, passive.size()).filter(i -> !others.contains(passive.get(i)))
                .mapToObj(i -> new Obstacle("guard.passive[" + i + "]", passive.get(i),
                        passive.get(i).equals(main) ? remedy + "; the main container is always guarded" : remedy))
                .toList();
    }
}
