package dev.highlander.workloads.internal.guard.provision;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.GuardRights;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.lease.GuardCache;
import dev.highlander.workloads.internal.guard.failover.lease.WatchedLeases;
import dev.highlander.workloads.internal.pipeline.apply.ApiErrors;
import dev.highlander.workloads.internal.pipeline.apply.ApiWriter;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.apply.RecordStore;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.plan.Planner;
import dev.highlander.workloads.internal.pipeline.plan.Removal;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Creates the Leases of guarded workloads and their agents' rights. A WorkloadRecord owns the rights, so they go with it. A Lease stays until
 * {@code LeaseCollector} deletes it. One for each term; thread-safe for different workloads.
 */
public final class GuardProvisioner {
    /** How often the rights are created again while nobody holds the lease, in case somebody has deleted them. */
    private static final Duration REPAIR = Duration.ofSeconds(30);

    private final LeaderApi leader;
    private final RecordStore records;
    private final ImageConfigs images;
    private final GuardCache guards;
    private final WatchedLeases leases;
    private final TimeSource time;
    private final ApiWriter api;
    private final Map<WorkloadKey, Written> written;
    private final Map<WorkloadKey, FailedRepair> failedRepairs;
    private final AgentGrants grants;
    private final TokenSecrets tokens;

    private record Written(List<HasMetadata> rights, long at) {}

    private record FailedRepair(String error, long at) {}

    public GuardProvisioner(LeaderApi leader, RecordStore records, ImageConfigs images, GuardCache guards,
            WatchedLeases leases, TimeSource time) {
        this.leases = leases;
        this.records = records;
        this.images = images;
        this.guards = guards;
        this.time = time;
        this.leader = leader;
        this.api = leader.api();
        this.written = leader.memory().newMap();
        this.failedRepairs = leader.memory().newMap();
        this.grants = new AgentGrants(leader);
        this.tokens = new TokenSecrets(leader, time);
    }

    /** Provides all that a guard needs before its objects are written. Returns the plan, or one that waits or refuses in its place. */
    public Plan provision(Snapshot snapshot, Plan plan) {
        // Also for a refused workload, whose pods go on being replaced.
        records.cachedGuardOwner(snapshot.key())
                .ifPresent(owner -> grants.allowLabels(snapshot, ownedBy(snapshot, owner), false));
        if (plan.is(Phase.Refused)) {
            return plan;
        }
        return images.await(snapshot, provisionRights(snapshot, plan));
    }

    /**
     * The controller may not read the rights, so it repairs them by creating them again. A full quota or a webhook rejects that even if they exist. If an
     * agent has used them before, such an error must not keep a lost pod from being replaced: it fails only a plan that would stop a running pod.
     */
    private Plan provisionRights(Snapshot snapshot, Plan plan) {
        FailedRepair failed = failedRepairs.get(snapshot.key());
        if (failed != null && !plan.disturbsPods() && time.since(failed.at).compareTo(REPAIR) < 0) {
            return plan;
        }
        try {
            Plan next = provision(snapshot).orElse(plan);
            failedRepairs.remove(snapshot.key());
            return next;
        } catch (KubernetesClientException e) {
            if (ApiErrors.isConflict(e) || plan.disturbsPods() || !hasHadHolder(snapshot)) {
                throw e;
            }
            failedRepairs.put(snapshot.key(), new FailedRepair(ApiErrors.message(e), time.nanos()));
            return plan;
        }
    }

    /** The warning about a repair that has failed. */
    public Optional<String> warning(WorkloadKey key) {
        return Optional.ofNullable(failedRepairs.get(key)).map(failed -> "if its agent's account, Role or Secret is"
                + " missing, it cannot be created again: " + failed.error);
    }

    private boolean hasHadHolder(Snapshot snapshot) {
        String namespace = snapshot.key().namespace();
        return records.cachedGuardOwner(snapshot.key()).isPresent()
                && snapshot.rendering().flatMap(Rendering::guard).stream()
                        .flatMap(settings -> GuardRights.leases(settings, ordinals(snapshot)).stream())
                        .flatMap(name -> leader.reader().lease(namespace, name).stream())
                        .anyMatch(lease -> !lease.get(Field.HOLDER).isEmpty()
                                || !lease.get(Field.PREVIOUS_HOLDER).isEmpty());
    }

    /** Creates what a workload's guard needs, or removes it once no pod needs it. Returns the plan for a name clash, which leaves everything alone. */
    private Optional<Plan> provision(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        WorkloadRecord blank = records.guardOwner(key);
        Optional<HasMetadata> owner = records.cachedGuardOwner(key).map(HasMetadata.class::cast);
        GuardSettings settings = snapshot.rendering().flatMap(Rendering::guard).orElse(null);
        if (settings == null) {
            if (owner.isPresent() && guardedPods(snapshot).isEmpty()
                    && snapshot.main().filter(Removal::isOrphaned).isEmpty()) {
                api.delete(owner.get());
                written.remove(key);
                guards.remove(key);
            }
            return Optional.empty();
        }
        Written last = written.get(key);
        if (last != null && owner.isPresent()) {
            tokens.reissueIfStale(snapshot, (WorkloadRecord) owner.get(), last.rights);
        }
        if (last != null && owner.isPresent() && grants.coversPods(snapshot, settings)
                && last.rights.equals(rights(snapshot, settings, owner.get()))
                && (!snapshot.tracked().guard().status().holder().isEmpty()
                        || time.since(last.at).compareTo(REPAIR) < 0 || isHostJobWithoutWaitingRun(snapshot))) {
            return Optional.empty();
        }
        Optional<Plan> clash = findClash(snapshot);
        if (clash.isPresent()) {
            return clash;
        }
        if (last == null && owner.filter(Removal::isRestoredByVelero).isPresent()) {
            continueEpochs(snapshot);
        }
        HasMetadata existing = owner.or(() -> leader.reader().get(ObjectName.of(blank))).orElseGet(() -> {
            // The workload had no guard until now. Only then is a missing Lease known to have no holder.
            updateLeases(snapshot, settings,
                    lease -> lease.or(
                            () -> Optional.of(LeaseRecord.fresh()).filter(_ -> guardedPods(snapshot).isEmpty()))
                            .map(record -> withEpochFromClock(snapshot, record.with(Field.COMPLETED, ""))));
            return api.create(tokens.withCurrentKeys(blank));
        });
        List<HasMetadata> rights = rights(snapshot, settings, existing);
        // First, as the Role of an earlier version allowed to label every pod.
        grants.allowLabels(snapshot, ownedBy(snapshot, existing), true);
        rights.forEach(object -> api.createIfAbsent(object, object instanceof Role));
        grants.allowTokens(snapshot, settings, ownedBy(snapshot, existing));
        written.put(key, new Written(rights, time.nanos()));
        return Optional.empty();
    }

    /** Raises the epochs of a restored workload's Leases above those that were granted after the backup. */
    public void continueEpochs(Snapshot snapshot) {
        snapshot.rendering().flatMap(Rendering::guard).filter(_ -> findClash(snapshot).isEmpty())
                .ifPresent(settings -> updateLeases(snapshot, settings,
                        lease -> lease.map(record -> withEpochFromClock(snapshot, record))));
    }

    /** The rights and Leases are named after the workload, so they are those of whoever has its name. The cache shows no foreign objects. */
    private Optional<Plan> findClash(Snapshot snapshot) {
        return snapshot.main().isPresent()
                ? Optional.empty()
                : snapshot.rendering().orElseThrow().names().stream()
                        .flatMap(name -> leader.reader().get(name).stream())
                        .flatMap(object -> Planner.obstacle(snapshot.scope(), object).stream()).findFirst();
    }

    /**
     * Epochs count on from the Unix time in seconds. Hand-overs are rarer than one a second, so a Lease that is created again, in a new namespace or
     * cluster, starts above every epoch of the old one. A Lease that one of the pods holds is left as it is.
     */
    private static LeaseRecord withEpochFromClock(Snapshot snapshot, LeaseRecord record) {
        if (!record.isFree() && guardedPods(snapshot).stream()
                .anyMatch(pod -> pod.getMetadata().getUid().equals(record.get(Field.POD_UID)))) {
            return record;
        }
        String epoch = Long.toString(Math.max(record.epoch(), snapshot.now().getEpochSecond()));
        return record.with(Field.EPOCH, epoch).with(Field.RELEASED, record.isFree() ? epoch : "");
    }

    private void updateLeases(Snapshot snapshot, GuardSettings settings, UnaryOperator<Optional<LeaseRecord>> update) {
        String namespace = snapshot.key().namespace();
        for (String name : GuardRights.leases(settings, ordinals(snapshot))) {
            Optional<LeaseRecord> old = leader.reader().lease(namespace, name);
            Optional<LeaseRecord> next = update.apply(old);
            boolean holderLives = old.isEmpty() && leases.isVouching(namespace + "/" + name);
            if (!holderLives && !next.equals(old) && !api.writeLease(namespace, name, next.orElseThrow())) {
                throw new KubernetesClientException("Lease " + name + " has just changed", 409, null);
            }
        }
    }

    private static List<HasMetadata> rights(Snapshot snapshot, GuardSettings settings, HasMetadata owner) {
        String name = snapshot.rendering().orElseThrow().names().getFirst().name();
        return GuardRights.of(settings, ordinals(snapshot), false, ownedBy(snapshot, owner)).stream()
                .map(right -> right instanceof Role role && settings.readyStandbys()
                        ? new RoleBuilder(role).addToRules(GuardRights.ownerRule("deployments", name, "get")).build()
                        : right)
                .toList();
    }

    private static ObjectMeta ownedBy(Snapshot snapshot, HasMetadata owner) {
        return new ObjectMetaBuilder().withNamespace(snapshot.key().namespace())
                .withOwnerReferences(ObjectName.referenceTo(owner)).build();
    }

    /** Ordinals that are being scaled away renew until they have stopped. */
    private static int ordinals(Snapshot snapshot) {
        return snapshot.rendering().orElseThrow().spec() instanceof PersistentSpec set
                ? Math.max(set.replicas(), highestOrdinal(guardedPods(snapshot)) + 1)
                : 1;
    }

    /** Such a job rarely has a holder, and a server may have hundreds. Its rights are repaired only when a run gets no lease. */
    private static boolean isHostJobWithoutWaitingRun(Snapshot snapshot) {
        Instant overdue = snapshot.now().minus(REPAIR);
        return snapshot.rendering().orElseThrow().spec() instanceof CronJobSpec job && job.template().failsOver()
                && guardedPods(snapshot).stream()
                        .noneMatch(
                                pod -> Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp()).isBefore(overdue));
    }

    private static List<Pod> guardedPods(Snapshot snapshot) {
        return snapshot.observed().pods().stream()
                .filter(pod -> GuardedPod.isGuarded(pod.getSpec()) && !new PodFacts(pod).ended()).toList();
    }

    private static int highestOrdinal(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName().replaceFirst(".*-", ""))
                .filter(ordinal -> ordinal.matches("[0-9]{1,5}")).mapToInt(Integer::parseInt).max().orElse(-1);
    }
}
