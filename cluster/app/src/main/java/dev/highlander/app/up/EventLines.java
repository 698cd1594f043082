package dev.highlander.app.up;

import dev.highlander.app.controller.RecentEvents;
import dev.highlander.app.lifecycle.Output;
import dev.highlander.console.model.EventView;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.reconcile.internal.PodNotice;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.WorkloadListener;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints the events, warnings, starts and exits of the user's workloads. Thread-safe. */
final class EventLines implements WorkloadListener {
    /** Of the Normal events of Kubernetes' own components, those that report a start or a stop. */
    private static final Set<String> MILESTONES = Set.of("Pod Pulling", "Pod Started", "Pod Killing");
    private static final Set<String> INFRASTRUCTURE = Set.of("Node", "Lease", "ConfigMap", "PersistentVolume",
            "PersistentVolumeClaim");
    /** The reasons of routine controller events, which are not printed. */
    private static final Set<String> ROUTINE = Set.of("SuccessfulCreate", "SuccessfulDelete", "ScalingReplicaSet",
            "SawCompletedJob", "Suspended", "Resumed");
    /** Jobs are not watched here. A run's Job has the name of its CronJob and one more part. */
    private static final Pattern JOB_OF_RUN = Pattern.compile("Job (?<namespace>[^/]+)/(?<name>(?<cronJob>.+)-[^-]+)");
    private static final int REMEMBERED = 1000;

    private final Output output;
    private final InstantSource clock;
    /** Guarded by this: the reasons and messages of warnings that were printed ahead of their events. */
    private final LinkedHashSet<String> printed = new LinkedHashSet<>();
    /** Guarded by this. */
    private final Set<String> withIgnoredLimits = new HashSet<>();
    private final Map<String, Informer<? extends HasMetadata>> informersByKind = new ConcurrentHashMap<>();

    EventLines(Output output, InstantSource clock) {
        this.clock = clock;
        this.output = output;
    }

    /** Prints a cluster's new events until it is closed; for an {@code up} whose controllers are other processes. */
    AutoCloseable watchEvents(KubernetesClient client) {
        return RecentEvents.ofCluster(client, clock, this::print);
    }

    /** Prints the starts and exits that have no event, until it is closed. It reads pods, since no controller may run in this process. */
    AutoCloseable watchExits(KubernetesClient client) {
        Informers informers = new Informers();
        // Pods have whole seconds.
        Instant began = clock.instant().minusSeconds(1);
        Informer<Pod> pods = informers.watch(client, Pod.class).withLabel(Marks.MANAGED_BY, Marks.MANAGER)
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
        informersByKind.put("Pod", pods);
        informersByKind.put("CronJob",
                informers.watch(client, CronJob.class).withLabel(Marks.MANAGED_BY, Marks.MANAGER).start());
        return informers;
    }

    synchronized void print(EventView event) {
        if (!matters(event) || repeats(event)) {
            return;
        }
        Matcher job = JOB_OF_RUN.matcher(event.subject());
        boolean isJob = job.matches();
        HasMetadata host = findHostProgram(
                isJob ? "CronJob " + job.group("namespace") + "/" + job.group("cronJob") : event.subject());
        if (host == null) {
            output.event(event);
        } else if (isJob) {
            PodLines.ofHostJob(event, job.group("name"), host).ifPresent(output::event);
        } else {
            PodLines.ofHostProgram(event, host).ifPresent(output::event);
        }
    }

    /** The pod or CronJob that a subject such as {@code Pod default/x} names; null unless it is a host program's. */
    private @Nullable HasMetadata findHostProgram(String subject) {
        String[] kindAndName = subject.split(" ", 2);
        Informer<? extends HasMetadata> informer = informersByKind.get(kindAndName[0]);
        HasMetadata object = informer == null ? null : informer.get(kindAndName[1]);
        return object != null && HostProgram.isIn(PodTemplates.of(object).orElseThrow().getSpec()) ? object : null;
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

    /** Once for a workload, not for each run. */
    private synchronized void printIgnoredLimits(Pod pod) {
        String message = PodNotice.LIMITS_IGNORED.messageOf(pod);
        String workload = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getLabels().get(Marks.APP);
        if (!message.isEmpty() && withIgnoredLimits.add(workload)) {
            output.event(new EventView(clock.instant(), true, "LimitsIgnored", workload, message, 1));
        }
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
