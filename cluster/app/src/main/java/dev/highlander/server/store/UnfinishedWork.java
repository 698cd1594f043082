package dev.highlander.server.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.View;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.host.StartClaim;
import dev.highlander.reconcile.informer.Responses;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.server.saved.SavedZone;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.LostTimes;
import dev.highlander.workloads.base.runs.TimeRange;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Marks what may have happened among lost changes, so that it does not happen again. Marking twice changes nothing more. */
final class UnfinishedWork {
    private final Instant until;
    private final View objects;
    /** By tenant. */
    private final Map<String, ZoneId> defaultZones = new HashMap<>();
    private final List<String> backfills = new ArrayList<>();

    /** {@code until} is the end of the lost period, and {@code objects} have the saved workloads. */
    UnfinishedWork(Instant until, View objects) {
        this.until = until;
        this.objects = objects;
    }

    /** The object with its marks, if it needs any. */
    Document inDoubt(Entry entry) {
        ObjectNode object = Json.readObject(entry.bytes());
        Index index = entry.document().index();
        String collection = entry.key().collection();
        if (collection.equals(WorkloadProgress.LEASES)) {
            if (index.labels().containsKey(LeaseRecord.LABEL)) {
                markLease(object);
            }
        } else if (WorkloadKind.CRON_JOB.type().equals(index.labels().get(Marks.KIND))) {
            if (collection.equals(WorkloadProgress.RECORDS)) {
                ZoneId defaultZone = defaultZones.computeIfAbsent(index.labels().getOrDefault(Marks.TENANT, ""),
                        tenant -> SavedZone.of(objects, tenant).orElseGet(ZoneId::systemDefault));
                missTimes(object, entry.key().namespace() + "/" + index.labels().get(Marks.APP), defaultZone);
            } else if (collection.equals(WorkloadProgress.JOBS)) {
                markJob(object);
            } else if (collection.equals(WorkloadProgress.PODS)) {
                markPod(object);
            }
        }
        SplitObject split = SplitObject.encode(object);
        return new Document(split.head(), split.tail(), index);
    }

    /** The commands that would run the times that were given up so far. */
    List<String> backfills() {
        return List.copyOf(backfills);
    }

    /** Agents treat it like a copy from a backup: its holder may renew it, and all others wait as for a deleted Lease. */
    private static void markLease(ObjectNode lease) {
        ObjectNode annotations = lease.withObject("/metadata/annotations");
        // The marker of the outage tolerance has no epoch, and must stay valid.
        if (annotations.has(LeaseRecord.Field.EPOCH.annotation())) {
            annotations.put(LeaseRecord.Field.RECORDED_UID.annotation(), "lost-changes");
            annotations.remove(
                    List.of(LeaseRecord.Field.RELEASED.annotation(), LeaseRecord.Field.FORCE_FAILOVER.annotation()));
        }
    }

    private void missTimes(ObjectNode record, String workload, ZoneId defaultZone) {
        if (!record.hasNonNull("spec")) {
            return;
        }
        RunHistory before = Json.mapper().convertValue(record.get("spec"), RunHistory.class);
        LostTimes lost = LostTimes.of(before, until, defaultZone);
        for (TimeRange range : lost.ranges()) {
            backfills.add(range.backfillCommand(workload));
        }
        RunHistory after = lost.history();
        RunHistory.Schedule schedule = after.schedule();
        // Unless a zone is saved, the leader may have another one than this process, and so other times before the end.
        if (schedule.timeZone().isEmpty() && Timestamps.parse(schedule.cursor()).filter(until::isAfter).isPresent()) {
            after = after.with(new RunHistory.Schedule(schedule.expression(), "", until.toString(), schedule.missed()));
        }
        if (!after.equals(before)) {
            record.set("spec", Json.mapper().valueToTree(after));
        }
    }

    /** Each of its remaining attempts may have started, unless it has been in the pause of a {@code retryDelay} throughout. */
    private void markJob(ObjectNode job) {
        if (new Run(Responses.read(Json.bytes(job), Job.class)).pausedUntil().filter(until::isBefore).isPresent()) {
            return;
        }
        markPod(job.withObject("/spec/template"));
        // With restarts in place, a lower limit would stop the attempt that is running.
        if (job.at("/spec/template/spec/restartPolicy").asText().equals("Never")) {
            int failed = job.at("/status/failed").asInt() + job.at("/status/uncountedTerminatedPods/failed").size();
            job.withObject("/spec").put("backoffLimit", Math.min(failed, job.at("/spec/backoffLimit").asInt()));
        }
    }

    /** A node lets such a pod run on, but does not start it. */
    private static void markPod(ObjectNode pod) {
        pod.withObject("/metadata/annotations").put(StartClaim.IN_DOUBT, "true");
    }
}
