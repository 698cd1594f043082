package dev.highlander.workloads.controller;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Takes over what was restored from a backup. One for each term; thread-safe for different workloads.
 *
 * <ol>
 * <li>A leader raises the tenant's fence before it writes. So an epoch above ours, while the fence is still at ours, comes from another cluster.
 * <li>A custom resource with such an epoch gets ours. On other objects the policies forbid that, so the fence is raised to theirs, and the election
 * continues above it as after a loss of the lease store's data.
 * <li>A restored process or cron job waits for its record, which Velero restores later, so that it does not repeat its work.
 * </ol>
 */
final class Restores {
    /** How long a workload waits for its record after the last sign of the restore. It may never have had one. */
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final LeaderApi leader;
    private final InformerCache cache;
    private final KubernetesFence fence;
    /** Whether each restored workload had its record when it was last seen. */
    private final Map<WorkloadKey, Boolean> hadRecord;
    private final AtomicLong progress = new AtomicLong();
    private final UnchangedTimer quiet;

    Restores(LeaderApi leader, InformerCache cache, KubernetesFence fence, TimeSource time) {
        this.cache = cache;
        this.fence = fence;
        this.leader = leader;
        this.hadRecord = leader.memory().newMap();
        this.quiet = new UnchangedTimer(time);
    }

    /** Whether the custom resource is a copy of one that a leader had claimed. Version 0.2.0 wrote no uid; its copies are told by the missing status. */
    static boolean isRestored(Snapshot snapshot) {
        return snapshot.owner().map(MarkedObject::new).filter(resource -> resource.epoch() > 0)
                .map(resource -> resource.annotation(Marks.CLAIMED_UID))
                .filter(uid -> uid.isEmpty()
                        ? snapshot.previous().condition(Condition.HEALTHY)
                                .map(healthy -> healthy.reason().equals(Reason.Restoring.name())).orElse(true)
                        : !uid.equals(snapshot.ownerUid()))
                .isPresent();
    }

    /** Deals with epochs from another cluster. Throws a {@link StaleEpochException} if that ends this term. */
    Snapshot resolveEpochs(Snapshot snapshot) {
        Scope scope = snapshot.scope();
        // An object that we have written was edited since, not restored.
        boolean objects = Stream
                .of(snapshot.observed().objects(), snapshot.observed().jobs(),
                        snapshot.record().stream().toList())
                .<HasMetadata>flatMap(List::stream)
                .anyMatch(object -> scope.hasNewerEpoch(object) && scope.ownsByLabel(object)
                        && !snapshot.tracked().writtenVersions().containsKey(object.getMetadata().getUid()));
        Optional<WorkloadResource> resource = snapshot.resource().filter(scope::hasNewerEpoch);
        if ((!objects && resource.isEmpty()) || !isNewestLeader()) {
            return snapshot;
        }
        long highest = objects ? cache.highestEpoch() : 0;
        if (highest > leader.api().epoch() && highest <= Marks.HIGHEST_PLAUSIBLE_EPOCH) {
            fence.raiseNow(HolderId.of(scope.controllerId(), "restore"), new Epoch(highest));
            throw new StaleEpochException("restored objects carry a higher epoch, so tenant '" + scope.tenant()
                    + "' is fenced at epoch " + highest, true);
        }
        Optional<WorkloadResource> reset = resource.map(leader.api()::resetEpoch);
        reset.ifPresent(cache::written);
        return reset.map(snapshot::with).orElse(snapshot);
    }

    /** The only controller of {@code up} keeps its fence in a file, so the one in the cluster is missing or lower. A shard's epoch says nothing here. */
    private boolean isNewestLeader() {
        long fenced = fence.current().value();
        return fenced == leader.api().epoch() || (fenced < leader.api().epoch() && leader.api().ownsTenant());
    }

    /** The plan of a restored workload while it waits for its record. */
    Optional<Plan> awaitRecord(Snapshot snapshot) {
        if (!isRestored(snapshot)) {
            return Optional.empty();
        }
        WorkloadKey key = snapshot.key();
        boolean recorded = snapshot.record().isPresent();
        if (!Objects.equals(hadRecord.put(key, recorded), recorded)) {
            progress.incrementAndGet();
        }
        boolean inProgress = quiet.observe(progress.get()).compareTo(RECORD_TIMEOUT) < 0;
        boolean needsRecord = key.kind() == WorkloadKind.CRON_JOB
                || (key.kind() == WorkloadKind.PROCESS && snapshot.main().isEmpty());
        return Optional
                .of(Plan.of(Phase.Pending, Reason.Restoring, "waits for its WorkloadRecord, in case the backup has one")
                        .requeue(POLL))
                .filter(_ -> needsRecord && !recorded && inProgress);
    }
}
