package dev.highlander.workloads.cron;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.cron.GroupState.Holder;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Admits one run of a {@code concurrencyGroup} at a time, also when different workers, leaders or shards reconcile its members.
 *
 * <ol>
 * <li>Read the group's record, which names the run that took the group last.
 * <li>List the Jobs, and then the pods, of the members and of that run. Wait if one of them may be active, or has waited longer.
 * <li>Name the new run in the record by compare-and-swap. Only then is its Job admitted.
 * </ol>
 *
 * <p>Nothing releases the group, so a crash cannot leave it taken. The record has no epoch, as each shard has its own, and is never deleted.
 */
record ConcurrencyGroup(String name, Scope scope, LeaderApi leader, InformerCache cache) {
    private static final String HOLDER = "highlander.plexobject.io/holder";
    private static final String HOLDER_RUN = "highlander.plexobject.io/holder-run";

    /** What the cache shows that a Job has to wait for, which saves requests while a long run has the group. */
    Optional<String> cachedObstacle(Job candidate, Instant now) {
        List<CronJob> members = cache.cronJobs()
                .filter(cron -> isOurs(cron) && new MarkedObject(cron).label(Marks.GROUP).equals(name)).toList();
        List<WorkloadKey> keys = members.stream().flatMap(cron -> new MarkedObject(cron).workload().stream()).toList();
        List<Job> jobs = keys.stream().flatMap(key -> cache.jobsOf(key).stream()).toList();
        // The cache lacks the group's record, but a run in the pause of its retryDelay is the holder.
        Holder holder = Holder.NONE;
        for (Job job : jobs) {
            if (new Run(job).pausedUntil().orElse(now).isAfter(now)) {
                holder = Holder.of(job);
            }
        }
        return new GroupState(members, holder, jobs,
                keys.stream().flatMap(key -> cache.podsOf(key).stream()).toList()).active(candidate);
    }

    /** Takes the group for a Job, or returns what that has to wait for. Throws a conflict if another run has taken it meanwhile. */
    Optional<String> take(Job candidate) {
        String recordName = "group." + name + "." + KubernetesFence.suffix(scope.tenant());
        Optional<WorkloadRecord> stored = leader.reader().get(WorkloadRecord.class, scope.key().namespace(),
                recordName);
        Holder holder = stored.map(MarkedObject::new)
                .map(record -> new Holder(record.annotation(HOLDER), record.annotation(HOLDER_RUN)))
                .orElse(Holder.NONE);
        Optional<String> obstacle = read(holder).obstacle(candidate);
        if (obstacle.isEmpty()) {
            WorkloadRecord next = new WorkloadRecord();
            // The Job's version makes this a change even if a run of the same name was the last holder.
            next.setMetadata(new ObjectMetaBuilder(stored.map(WorkloadRecord::getMetadata).orElseGet(ObjectMeta::new))
                    .withNamespace(scope.key().namespace()).withName(recordName)
                    .addToLabels(Marks.TENANT, scope.tenant())
                    .addToAnnotations(Map.of(HOLDER, scope.key().name(), HOLDER_RUN, Holder.of(candidate).run(),
                            HOLDER + "-version", candidate.getMetadata().getResourceVersion()))
                    .build());
            leader.api().compareAndSwap(next);
        }
        return obstacle;
    }

    private GroupState read(Holder holder) {
        List<CronJob> members = list(CronJob.class, Marks.GROUP, name);
        String[] workloads = Stream
                .concat(members.stream().map(GroupState::workloadOf), Stream.of(scope.key().name(), holder.workload()))
                .filter(each -> !each.isEmpty()).distinct().toArray(String[]::new);
        List<Job> jobs = list(Job.class, Marks.APP, workloads);
        List<Pod> pods = list(Pod.class, Marks.APP, workloads);
        return new GroupState(members, holder, cache.withAttempts(jobs, pods), pods);
    }

    private <T extends HasMetadata> List<T> list(Class<T> type, String label, String... values) {
        return leader.reader().client().resources(type).inNamespace(scope.key().namespace())
                .withLabel(Marks.MANAGED_BY, Marks.MANAGER).withLabelIn(label, values)
                .list().getItems().stream().filter(this::isOurs).toList();
    }

    private boolean isOurs(HasMetadata object) {
        MarkedObject marked = new MarkedObject(object);
        return marked.isOf(scope.tenant()) && marked.workload()
                .filter(key -> key.kind() == WorkloadKind.CRON_JOB && key.namespace().equals(scope.key().namespace()))
                .isPresent();
    }
}
