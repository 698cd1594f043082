package dev.highlander.server.up;

import dev.highlander.app.cli.Output;
import dev.highlander.app.controller.RecentEvents;
import dev.highlander.console.model.EventView;
import dev.highlander.host.PodNotice;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Prints the events, warnings, starts and exits of the user's workloads. Thread-safe. */
final class EventLines implements WorkloadListener, AutoCloseable {
    /** Of a node's Normal events, those that report a start or a stop. A host program's start is read from its status. */
    private static final Set<String> MILESTONES = Set.of("Pod Pulling", "Pod Started", "Pod Killing",
            "process Stopping", "cronjob Stopping");
    private static final Set<String> INFRASTRUCTURE = Set.of("Node", "Lease", "ConfigMap", "PersistentVolume",
            "PersistentVolumeClaim");
    /** The reasons of routine controller events, which are not printed. */
    private static final Set<String> ROUTINE = Set.of("SuccessfulCreate", "SuccessfulDelete", "ScalingReplicaSet",
            "SawCompletedJob", "Suspended", "Resumed");
    private static final int REMEMBERED = 1000;

    private final KubernetesClient client;
    private final Output output;
    private final InstantSource clock;
    private final Informers informers = new Informers();
    /** Guarded by this: the reasons and messages of warnings that were printed ahead of their events. */
    private final LinkedHashSet<String> printed = new LinkedHashSet<>();
    /** Guarded by this. */
    private final Set<String> withIgnoredLimits = new HashSet<>();

    EventLines(KubernetesClient client, Output output, InstantSource clock) {
        this.client = client;
        this.clock = clock;
        this.output = output;
    }

    /** Prints a cluster's new events until it is closed; for an {@code up} whose controllers are other processes. */
    AutoCloseable watchEvents() {
        return RecentEvents.ofCluster(client, clock, this::print);
    }

    /** Prints the starts and exits that have no event. It reads pods, since no controller may run in this process. */
    void watchExits() {
        // Pods have whole seconds.
        Instant began = clock.instant().minusSeconds(1);
        informers.watch(client, Pod.class).withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .handler(new ResourceEventHandler<Pod>() {
                    @Override
                    public void onAdd(Pod pod) {
                        PodLines.since(began, pod, clock.instant()).forEach(output::event);
                    }

                    @Override
                    public void onUpdate(Pod before, Pod pod) {
                        printIgnoredLimits(pod);
                        PodLines.between(before, pod, clock.instant()).forEach(output::event);
                    }

                    @Override
                    public void onDelete(Pod pod, boolean finalStateUnknown) {
                        // The node reports the exits before it deletes a pod.
                    }
                }).start();
    }

    void print(EventView event) {
        if (matters(event) && !repeats(event)) {
            output.event(event);
        }
    }

    /** Prints a warning instead of the event that may follow it. A workload whose first object was rejected gets no event. */
    @Override
    public synchronized boolean showWarning(WorkloadKey key, String reason, String message) {
        EventView warning = new EventView(clock.instant(), true, reason, key.toString(), message, 1);
        printed.addLast(text(warning));
        if (printed.size() > REMEMBERED) {
            printed.removeFirst();
        }
        output.event(warning);
        return true;
    }

    /** Stops watching for exits. */
    @Override
    public void close() {
        informers.close();
    }

    /** Once for a workload, not for each run. */
    private synchronized void printIgnoredLimits(Pod pod) {
        String message = PodNotice.LIMITS_IGNORED.messageOf(pod);
        String workload = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getLabels().get(Marks.APP);
        if (!message.isEmpty() && withIgnoredLimits.add(workload)) {
            output.event(new EventView(clock.instant(), true, "LimitsIgnored", workload, message, 1));
        }
    }

    private synchronized boolean repeats(EventView event) {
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
            // A startup probe fails in every ordinary start. If it never succeeds, the controller reports the attempt.
            return !event.reason().equals("NodeNotReady") && !event.message().startsWith("Startup probe failed");
        }
        if (kind.endsWith("CronJob") && event.reason().equals("Deleted") && event.message().startsWith("Job ")) {
            return false; // pruned history
        }
        return kind.startsWith("Workload") || MILESTONES.contains(kind + " " + event.reason())
                || (event.own() && !INFRASTRUCTURE.contains(kind) && !ROUTINE.contains(event.reason()));
    }
}
