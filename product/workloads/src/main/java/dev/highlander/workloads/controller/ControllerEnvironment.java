package dev.highlander.workloads.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a controller gets from the process that it runs in.
 *
 * @param clock the time of day for schedules, statuses and events
 * @param time the clock for delays
 * @param podNamespace that of the controller's pod, where it keeps its notifications if it may; empty outside the cluster
 * @param controllerPods the pods of the tenant's controllers, whose places count for the expected outage of a workload
 * @param registries lets guarded workloads go without a command
 */
public record ControllerEnvironment(InstantSource clock, TimeSource time, Optional<String> podNamespace,
        Supplier<List<Pod>> controllerPods, ImageConfig.Source registries) {
    /** For a controller that runs outside the cluster, and asks no registry. */
    public static ControllerEnvironment of(InstantSource clock, TimeSource time) {
        return new ControllerEnvironment(clock, time, Optional.empty(), List::of, (_, _) -> {
            throw new IOException("this controller asks no registry");
        });
    }

    public ControllerEnvironment withPodNamespace(String namespace) {
        return new ControllerEnvironment(clock, time, Optional.of(namespace), controllerPods, registries);
    }

    public ControllerEnvironment withControllerPods(Supplier<List<Pod>> pods) {
        return new ControllerEnvironment(clock, time, podNamespace, pods, registries);
    }

    public ControllerEnvironment withRegistries(ImageConfig.Source source) {
        return new ControllerEnvironment(clock, time, podNamespace, controllerPods, source);
    }
}
