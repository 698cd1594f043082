package dev.highlander.workloads.report.timeline;

import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.WorkQueue;
import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.cache.PendingWrites;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the timelines that the leader has in memory. It has a queue of its own, so that no failover waits for it. One for each term.
 *
 * <ol>
 * <li>A timeline is written only when a period has begun or ended, within a {@link WriteLimit}.
 * <li>It is deleted with its workload: by the leader, and without one by the garbage collector, if the workload is an object.
 * <li>A write that is rejected for good is logged, and tried again when the timeline next changes.
 * </ol>
 */
public final class TimelineWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TimelineWriter.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final InformerCache cache;
    private final HolderHistory holders;
    private final TimelineRecords timelines;
    private final InjectedWorkloads injected;
    private final DesiredStates desired;
    private final TimeSource time;
    private final ApiWriter api;
    private final Authority authority;
    private final WorkloadMemory memory = new WorkloadMemory();
    private final Map<WorkloadKey, WriteLimit> limits = memory.newMap();
    /** What is being written, or was rejected for good. */
    private final Map<WorkloadKey, RunHistory> attempted = memory.newMap();
    private final PendingWrites pending;
    private final Controller<WorkloadKey> queue;

    /** Does nothing before {@link #start}. */
    public TimelineWriter(ApiWriter api, Authority authority, InformerCache cache, HolderHistory holders,
            TimelineRecords timelines, InjectedWorkloads injected, DesiredStates desired,
            TimeSource time) {
        this.cache = cache;
        this.holders = holders;
        this.timelines = timelines;
        this.injected = injected;
        this.desired = desired;
        this.time = time;
        this.api = api;
        this.authority = authority;
        this.pending = new PendingWrites(cache, memory);
        this.queue = Controller.named("timelines").<WorkloadKey>reconciler(this::reconcile).workers(1)
                .time(time).build();
    }

    /** Waits for the stored timelines and the cache, and then starts the queue. */
    public void start() throws InterruptedException {
        timelines.awaitRestored();
        // Until then, an injected workload would look removed.
        while (!injected.awaitSync(SYNC_TIMEOUT)) {
            log.debug("waiting for the cache of injected workloads");
        }
        queue.start();
        // A declared workload is enqueued after its first reconciliation, which is more urgent.
        Stream.concat(injected.keys(), timelines.all().keySet().stream()).forEach(queue::enqueue);
    }

    /** Called after each reconciliation, which follows every change of a pod or a Lease. */
    public void enqueue(WorkloadKey key) {
        queue.enqueue(key);
    }

    public WorkQueue.Metrics metrics() {
        return queue.metrics();
    }

    @Override
    public void close() {
        queue.close();
    }

    private Outcome reconcile(WorkloadKey key) {
        Optional<WorkloadRecord> stored = pending
                .overlay(key, WorkloadRecord.class, () -> timelines.get(key).stream().toList()).stream()
                .findFirst();
        Optional<HasMetadata> object = injected.get(key).flatMap(InjectedWorkload::object);
        if (object.isEmpty() && !desired.isDeclared(key)) {
            memory.forget(key);
            // A record without an owner is of a config file, whose workload may only be evacuated, or unknown to this controller.
            return stored
                    .filter(record -> desired.removed(key)
                            || !record.getMetadata().getOwnerReferences().isEmpty())
                    .map(record -> attempt(key, () -> api.delete(record))).orElse(Outcome.done());
        }
        Optional<RunHistory> timeline = holders.toStore(key)
                .filter(next -> Stream
                        .concat(stored.map(TimelineRecords::content).stream(), Stream.ofNullable(attempted.get(key)))
                        .noneMatch(known -> boundaries(known).equals(boundaries(next))));
        if (timeline.isEmpty()) {
            return Outcome.done();
        }
        WriteLimit limit = limits.computeIfAbsent(key, _ -> new WriteLimit(time.nanos()));
        Duration delay = limit.delay(time.nanos());
        if (delay.isPositive()) {
            return Outcome.again(delay);
        }
        WorkloadRecord next = timelines.of(key, timeline.get());
        next.getMetadata().setOwnerReferences(
                object.or(() -> desired.resource(key).filter(_ -> desired.entry(key).isEmpty()))
                        .map(ObjectName::referenceTo).stream().toList());
        return attempt(key, () -> {
            limit.written(time.nanos());
            attempted.put(key, timeline.get());
            write(key, stored, next);
        });
    }

    private Outcome attempt(WorkloadKey key, Runnable write) {
        return authority.turn(key, () -> {
            try {
                write.run();
            } catch (OwnershipLostException e) {
                log.debug("write withheld workload=\"{}\" error=\"{}\"", key, e.getMessage());
                attempted.remove(key);
                return Outcome.again(RETRY);
            } catch (StaleEpochException e) {
                log.info(
                        "timeline left to a newer leader; if its WorkloadRecord comes from another cluster, delete that"
                                + " workload=\"{}\" error=\"{}\"",
                        key, e.getMessage());
            } catch (KubernetesClientException e) {
                if (Rejections.isNamespaceTerminating(e)) {
                    log.debug("namespace is being deleted workload=\"{}\"", key);
                    return Outcome.done();
                }
                if (!ApiErrors.isPermanent(e)) {
                    attempted.remove(key);
                    if (ApiErrors.isConflict(e)) {
                        log.debug("conflict workload=\"{}\" error=\"{}\"", key, ApiErrors.message(e));
                        return Outcome.again(RETRY);
                    }
                    throw e;
                }
                log.warn("cannot write the timeline's WorkloadRecord workload=\"{}\" error=\"{}\"", key,
                        ApiErrors.message(e));
            }
            return Outcome.done();
        });
    }

    private void write(WorkloadKey key, Optional<WorkloadRecord> stored, WorkloadRecord next) {
        WorkloadRecord response = stored.map(old -> api.replace(old, next, cache.isHostProgram(key)))
                .orElseGet(() -> api.create(next));
        pending.written(key, response);
        if (TimelineRecords.content(response).timeline().isEmpty()) {
            log.warn("the API server has dropped the timeline; apply this version's CRD of WorkloadRecords"
                    + " workload=\"{}\"", key);
        } else {
            attempted.remove(key);
        }
    }

    /** Without the epochs, because each new leader changes that of every unguarded pod. */
    private static List<List<String>> boundaries(RunHistory history) {
        return history.timeline().stream()
                .map(period -> List.of(period.pod(), period.from(), period.to(), period.state())).toList();
    }

}
