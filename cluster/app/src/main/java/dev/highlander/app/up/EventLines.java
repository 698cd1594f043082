package dev.highlander.app.up;

import dev.highlander.app.controller.RecentEvents;
import dev.highlander.app.lifecycle.Output;
import dev.highlander.console.model.EventView;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.Set;

/** Prints the events that concern the user's workloads. Thread-safe. */
final class EventLines {
    /** Of the Normal events of Kubernetes' own components, those that report a start or a stop. */
    private static final Set<String> MILESTONES = Set.of("Pod Pulling", "Pod Started", "Pod Killing");
    private static final Set<String> INFRASTRUCTURE = Set.of("Node", "Lease", "ConfigMap", "PersistentVolume",
            "PersistentVolumeClaim");
    /** The reasons of routine controller events, which are not printed. */
    private static final Set<String> ROUTINE = Set.of("SuccessfulCreate", "SuccessfulDelete", "ScalingReplicaSet",
            "SawCompletedJob", "Suspended", "Resumed");
    private static final int REMEMBERED = 1000;

    private final Output output;
    /** Guarded by this: the reasons and messages of warnings that were printed ahead of their events. */
    private final LinkedHashSet<String> printed = new LinkedHashSet<>();

    EventLines(Output output) {
        this.output = output;
    }

    /** Prints a cluster's new events until it is closed; for an {@code up} whose controllers are other processes. */
    static AutoCloseable watch(KubernetesClient client, InstantSource clock, Output output) {
        return RecentEvents.ofCluster(client, clock, new EventLines(output)::print);
    }

    synchronized void print(EventView event) {
        if (matters(event) && !repeats(event)) {
            output.event(event);
        }
    }

    /** Prints a warning instead of the event that may follow it. */
    synchronized void printAhead(EventView warning) {
        printed.addLast(text(warning));
        if (printed.size() > REMEMBERED) {
            printed.removeFirst();
        }
        output.event(warning);
    }

    private boolean repeats(EventView event) {
        if (event.reason().equals("BackoffLimitExceeded")) {
            // The controller's warning about a run also has the cause.
            String job = "Job " + event.subject().substring(event.subject().indexOf('/') + 1);
            return printed.stream().anyMatch(warning -> warning.contains(job + ":") || warning.contains(job + ","));
        }
        return printed.contains(text(event));
    }

    private static String text(EventView event) {
        return event.reason() + " " + event.message();
    }

    private static boolean matters(EventView event) {
        String kind = event.subject().split(" ", 2)[0];
        if (event.warning()) {
            // Each stop makes the node not ready, which every pod would report.
            return !event.reason().equals("NodeNotReady");
        }
        if (kind.endsWith("CronJob") && event.reason().equals("Deleted") && event.message().startsWith("Job ")) {
            return false; // pruned history
        }
        return kind.startsWith("Workload") || MILESTONES.contains(kind + " " + event.reason())
                || (event.own() && !INFRASTRUCTURE.contains(kind) && !ROUTINE.contains(event.reason()));
    }
}
