package dev.highlander.workloads.pipeline.provision;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.pod.GuardRights;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Removal;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
        Optional<WorkloadRecord> owner = records.cachedGuardOwner(snapshot.key());
        if (owner.isPresent()) {
            grants.allowLabels(snapshot, ownedBy(snapshot, owner.get()), false);
        }
        // A removed job's run may be between two attempts, and then has no pod that shows its need of the rights.
        if (plan.is(Phase.Refused) || plan.is(Reason.Finishing)) {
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
            Plan next = createOrRemoveRights(snapshot).orElse(plan);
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
        FailedRepair failed = failedRepairs.get(key);
        if (failed == null) {
            return Optional.empty();
        }
        return Optional
                .of("if its agent's account, Role or Secret is missing, it cannot be created again: " + failed.error);
    }

    private boolean hasHadHolder(Snapshot snapshot) {
        GuardSettings settings = findSettings(snapshot);
        if (records.cachedGuardOwner(snapshot.key()).isEmpty() || settings == null) {
            return false;
        }
        for (String name : GuardRights.leases(settings, countOrdinals(snapshot))) {
            LeaseRecord lease = leader.reader().lease(snapshot.key().namespace(), name).orElse(null);
            if (lease != null && (!lease.get(Field.HOLDER).isEmpty() || !lease.get(Field.PREVIOUS_HOLDER).isEmpty())) {
                return true;
            }
        }
        return false;
    }

    /** Creates what a workload's guard needs, or removes it once no pod needs it. Returns the plan for a name clash, which leaves everything alone. */
    private Optional<Plan> createOrRemoveRights(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        WorkloadRecord cachedOwner = records.cachedGuardOwner(key).orElse(null);
        GuardSettings settings = findSettings(snapshot);
        if (settings == null) {
            if (cachedOwner != null) {
                removeIfUnused(snapshot, cachedOwner);
            }
            return Optional.empty();
        }
        Written last = written.get(key);
        // A host program has a lock, and no agent that would need rights.
        boolean hasAgent = !snapshot.rendering().orElseThrow().spec().template().failsOver();
        if (last != null && cachedOwner != null) {
            if (!hasAgent) {
                return Optional.empty();
            }
            tokens.reissueIfStale(snapshot, cachedOwner, last.rights);
            if (isUpToDate(snapshot, settings, cachedOwner, last)) {
                return Optional.empty();
            }
        }
        Optional<Plan> clash = findClash(snapshot);
        if (clash.isPresent()) {
            return clash;
        }
        if (last == null && cachedOwner != null && Removal.isRestoredByVelero(cachedOwner)) {
            continueEpochs(snapshot);
        }
        HasMetadata owner = cachedOwner != null ? cachedOwner : readOrCreateOwner(snapshot, settings);
        if (!hasAgent) {
            written.put(key, new Written(List.of(), time.nanos()));
            return Optional.empty();
        }
        List<HasMetadata> rights = renderRights(snapshot, settings, owner);
        // First, as the Role of an earlier version allowed to label every pod.
        grants.allowLabels(snapshot, ownedBy(snapshot, owner), true);
        rights.forEach(object -> api.createIfAbsent(object, object instanceof Role));
        grants.allowTokens(snapshot, settings, ownedBy(snapshot, owner));
        written.put(key, new Written(rights, time.nanos()));
        return Optional.empty();
    }

    private void removeIfUnused(Snapshot snapshot, WorkloadRecord owner) {
        boolean orphaned = snapshot.main().filter(Removal::isOrphaned).isPresent();
        if (guardedPods(snapshot).isEmpty() && !orphaned) {
            api.delete(owner);
            written.remove(snapshot.key());
            guards.remove(snapshot.key());
        }
    }

    /** Whether the rights that were last written are the desired ones, and are not due for repair. */
    private boolean isUpToDate(Snapshot snapshot, GuardSettings settings, WorkloadRecord owner, Written last) {
        if (!grants.coversPods(snapshot, settings) || !last.rights.equals(renderRights(snapshot, settings, owner))) {
            return false;
        }
        boolean hasHolder = !snapshot.tracked().guard().status().holder().isEmpty();
        return hasHolder || time.since(last.at).compareTo(REPAIR) < 0;
    }

    private HasMetadata readOrCreateOwner(Snapshot snapshot, GuardSettings settings) {
        WorkloadRecord blank = records.guardOwner(snapshot.key());
        Optional<HasMetadata> stored = leader.reader().get(ObjectName.of(blank));
        if (stored.isPresent()) {
            return stored.get();
        }
        // The workload had no guard until now. Only then is a missing Lease known to have no holder.
        updateLeases(snapshot, settings, lease -> initializeLease(snapshot, lease));
        // This write would make a holder's next one conflict.
        if (snapshot.rendering().orElseThrow().spec().template().failsOver() && guardedPods(snapshot).isEmpty()) {
            GuardRights.leases(settings, countOrdinals(snapshot))
                    .forEach(lease -> api.untrackLease(snapshot.key().namespace(), lease));
        }
        return api.create(tokens.withCurrentKeys(blank));
    }

    /** A missing Lease stays missing while a guarded pod exists. */
    private static Optional<LeaseRecord> initializeLease(Snapshot snapshot, Optional<LeaseRecord> lease) {
        if (lease.isEmpty() && !guardedPods(snapshot).isEmpty()) {
            return Optional.empty();
        }
        LeaseRecord record = lease.orElseGet(LeaseRecord::fresh);
        return Optional.of(withEpochFromClock(snapshot, record.with(Field.COMPLETED, "")));
    }

    /** Raises the epochs of a restored workload's Leases above those that were granted after the backup. */
    public void continueEpochs(Snapshot snapshot) {
        GuardSettings settings = findSettings(snapshot);
        if (settings != null && findClash(snapshot).isEmpty()) {
            updateLeases(snapshot, settings, lease -> lease.map(record -> withEpochFromClock(snapshot, record)));
        }
    }

    /** Null if the workload has no guard. */
    private static @Nullable GuardSettings findSettings(Snapshot snapshot) {
        return snapshot.rendering().flatMap(Rendering::guard).orElse(null);
    }

    /** The rights and Leases are named after the workload, so they are those of whoever has its name. The cache shows no foreign objects. */
    private Optional<Plan> findClash(Snapshot snapshot) {
        if (snapshot.main().isPresent()) {
            return Optional.empty();
        }
        for (ObjectName name : snapshot.rendering().orElseThrow().names()) {
            Optional<HasMetadata> existing = leader.reader().get(name);
            Optional<Plan> clash = existing.flatMap(object -> Planner.obstacle(snapshot.scope(), object));
            if (clash.isPresent()) {
                return clash;
            }
        }
        return Optional.empty();
    }

    /**
     * Epochs count on from the Unix time in seconds. Hand-overs are rarer than one a second, so a Lease that is created again, in a new namespace or
     * cluster, starts above every epoch of the old one. A Lease that one of the pods holds is left as it is.
     */
    private static LeaseRecord withEpochFromClock(Snapshot snapshot, LeaseRecord record) {
        String holderUid = record.get(Field.POD_UID);
        if (!record.isFree()
                && guardedPods(snapshot).stream().anyMatch(pod -> pod.getMetadata().getUid().equals(holderUid))) {
            return record;
        }
        String epoch = Long.toString(Math.max(record.epoch(), snapshot.now().getEpochSecond()));
        return record.with(Field.EPOCH, epoch).with(Field.RELEASED, record.isFree() ? epoch : "");
    }

    private void updateLeases(Snapshot snapshot, GuardSettings settings, UnaryOperator<Optional<LeaseRecord>> update) {
        String namespace = snapshot.key().namespace();
        for (String name : GuardRights.leases(settings, countOrdinals(snapshot))) {
            Optional<LeaseRecord> old = leader.reader().lease(namespace, name);
            Optional<LeaseRecord> next = update.apply(old);
            boolean holderLives = old.isEmpty() && leases.isVouching(namespace + "/" + name);
            if (!holderLives && !next.equals(old) && !api.writeLease(namespace, name, next.orElseThrow())) {
                throw new KubernetesClientException("Lease " + name + " has just changed", 409, null);
            }
        }
    }

    private static List<HasMetadata> renderRights(Snapshot snapshot, GuardSettings settings, HasMetadata owner) {
        String name = snapshot.rendering().orElseThrow().names().getFirst().name();
        List<HasMetadata> rights = new ArrayList<>();
        for (HasMetadata right : GuardRights.of(settings, countOrdinals(snapshot), false, ownedBy(snapshot, owner))) {
            if (right instanceof Role role && settings.readyStandbys()) {
                rights.add(new RoleBuilder(role).addToRules(GuardRights.ownerRule("deployments", name, "get")).build());
            } else {
                rights.add(right);
            }
        }
        return List.copyOf(rights);
    }

    private static ObjectMeta ownedBy(Snapshot snapshot, HasMetadata owner) {
        return new ObjectMetaBuilder()
                .withNamespace(snapshot.key().namespace())
                .withOwnerReferences(ObjectName.referenceTo(owner))
                .build();
    }

    /** Ordinals that are being scaled away renew until they have stopped. */
    private static int countOrdinals(Snapshot snapshot) {
        if (snapshot.rendering().orElseThrow().spec() instanceof PersistentSpec set) {
            return Math.max(set.replicas(), highestOrdinal(guardedPods(snapshot)) + 1);
        }
        return 1;
    }

    private static List<Pod> guardedPods(Snapshot snapshot) {
        return snapshot.observed().pods().stream()
                .filter(pod -> GuardedPod.isGuarded(pod.getSpec()) && !new PodFacts(pod).ended())
                .toList();
    }

    private static int highestOrdinal(List<Pod> pods) {
        int highest = -1;
        for (Pod pod : pods) {
            String suffix = pod.getMetadata().getName().replaceFirst(".*-", "");
            if (suffix.matches("[0-9]{1,5}")) {
                highest = Math.max(highest, Integer.parseInt(suffix));
            }
        }
        return highest;
    }
}
