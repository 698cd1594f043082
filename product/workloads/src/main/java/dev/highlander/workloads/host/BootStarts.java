package dev.highlander.workloads.host;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code startAtBoot}. When a process has completed or given up, the boot id of its server is written on
 * its record. Once that server reports another, first its pod and then its record are deleted, so that it starts afresh.
 */
public record BootStarts(LeaderApi leader, RecordStore records) {
    /** Annotation of the record: which end of the process is meant, its server and the boot id, with spaces between. */
    private static final String ENDED_IN_BOOT = "highlander.plexobject.io/ended-in-boot";
    private static final Pattern CONTAINER_ID = Pattern.compile("process://[0-9]+-[0-9]+-(.+)");

    /** Returns the plan, or one that clears the way for the next start. Call it after the record was saved. */
    public Plan supervise(Snapshot snapshot, Plan plan) {
        if (!(snapshot.rendering().map(Rendering::spec).orElse(null) instanceof ProcessSpec process)
                || !process.startAtBoot().orElse(false) || !plan.actions().isEmpty()
                || !(plan.is(Phase.Completed) || plan.is(Phase.Failed))) {
            return plan;
        }
        WorkloadRecord record = records.record(snapshot.key()).orElse(null);
        if (record == null) {
            return plan;
        }
        Pod pod = (Pod) snapshot.main().orElse(null);
        String end = snapshot.history().completion().time() + "/" + snapshot.history().failures().time();
        String[] recorded = new MarkedObject(record).annotation(ENDED_IN_BOOT).split(" ", -1);
        if (recorded.length != 3 || !recorded[0].equals(end)) {
            recordBoot(record, end, pod,
                    pod == null ? process.template().server().orElse(null) : pod.getSpec().getNodeName());
        } else if (hasRebooted(recorded[1], recorded[2])) {
            if (pod == null) {
                records.delete(leader.api(), snapshot.key());
            } else if (!pod.isMarkedForDeletion()) {
                return plan.with(new Action.Stop(pod, Action.StopReason.REBOOTED, new Counters(0, 0)));
            }
        }
        return plan.requeue(Plan.RESYNC);
    }

    /** Without a {@code server}, as when the pod was gone before the field was set, the first one counts. */
    private void recordBoot(WorkloadRecord record, String end, @Nullable Pod pod, @Nullable String server) {
        for (Node node : leader.reader().hostNodes()) {
            String name = node.getMetadata().getName();
            if ((server == null || server.equals(name)) && !bootId(node).isEmpty()) {
                String boot = bootOfExit(pod, node);
                if (boot != null) {
                    leader.api().annotate(record, ENDED_IN_BOOT, String.join(" ", end, name, boot));
                }
                return;
            }
        }
    }

    /**
     * The boot in which a pod's program has ended. The id of its container ends with the first characters of that boot's
     * id. If they contradict the Node, they stand for an earlier boot. Null while it may be the Node that is outdated.
     */
    private static @Nullable String bootOfExit(@Nullable Pod pod, Node node) {
        ContainerStateTerminated exit = pod == null ? null : new PodFacts(pod).lastEnd().orElse(null);
        if (exit == null) {
            return bootId(node);
        }
        Matcher container = CONTAINER_ID.matcher(requireNonNullElse(exit.getContainerID(), ""));
        if (!container.matches() || bootId(node).startsWith(container.group(1))) {
            return bootId(node);
        }
        Instant startedAt = Timestamps.orEpoch(exit.getStartedAt());
        boolean hasReportedSince = node.getStatus().getConditions().stream()
                .anyMatch(condition -> Timestamps.orEpoch(condition.getLastHeartbeatTime()).isAfter(startedAt));
        return hasReportedSince ? container.group(1) : null;
    }

    private boolean hasRebooted(String server, String endedIn) {
        return leader.reader().hostNodes().stream().anyMatch(node -> node.getMetadata().getName().equals(server)
                && !bootId(node).isEmpty() && !bootId(node).equals(endedIn));
    }

    private static String bootId(Node node) {
        boolean reported = node.getStatus() != null && node.getStatus().getNodeInfo() != null;
        return reported ? requireNonNullElse(node.getStatus().getNodeInfo().getBootID(), "") : "";
    }
}
