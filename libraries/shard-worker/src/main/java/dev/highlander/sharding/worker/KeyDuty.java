package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.internal.ConfigMapClaims;
import dev.highlander.sharding.internal.ReadHealth;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The standard {@link Duty}: passes each selected object in the worker's slots to a {@link Processor}. */
final class KeyDuty implements Duty {
    private static final Logger log = LoggerFactory.getLogger(KeyDuty.class);

    private final Tenure tenure;
    private final Processor processor;
    private final Claims claims;
    private final TaskRunner work;
    private final InformerKeySource keys;
    private final Failures failures = new Failures();
    private final StateTransfer failureTransfer;
    private final CrashJournal journal;
    private final ReadHealth readHealth;
    private final boolean hasKeys;
    private final Duration taskTimeout;
    private final InstantSource clock;
    private final int capacity;
    private final boolean reprocessesMovedKeys;
    private final TimeSource time;
    private final Duration prepareTimeout;
    private SlotSet expected = SlotSet.NONE;
    private long expectedSince;
    /** By when all objects of the recovering slots were queued; null until they are. */
    private @Nullable Instant recoveryQueuedAt;
    private boolean deadLettersMoved;
    private Optional<String> reportedReadError = Optional.empty();
    /** The state that moves with a slot. */
    private final List<StateTransfer> transfers = new ArrayList<>();

    /**
     * Starts the informers and the work queue.
     *
     * @param processor closed by {@link #close}
     * @throws IllegalArgumentException if the API server does not serve a selected kind
     */
    KeyDuty(KubernetesClient client, ShardWorker.Place place, Processor processor, Tenure tenure, TimeSource time,
            InstantSource clock) {
        Processing processing = place.wanted().processor().orElse(Processors.NOTHING);
        this.tenure = tenure;
        this.time = time;
        this.clock = clock;
        this.taskTimeout = processing.timeout();
        this.readHealth = new ReadHealth(place.wanted().healthCheckInterval(), time);
        this.prepareTimeout = place.wanted().migration().orElse(Migration.DEFAULT).timeout().dividedBy(2);
        this.capacity = processing.concurrency();
        this.processor = processor;
        // A config that selects no objects has nothing to claim or hand over, and its workers have no rights on ConfigMaps.
        this.hasKeys = !place.wanted().sharded().isEmpty();
        this.claims = hasKeys
                ? ConfigMapClaims.of(client, place.config(), KeyRule.parse(place.wanted().keyBy()), tenure::token,
                        tenure::owns)
                : Claims.NONE;
        this.failureTransfer = new StateTransfer(client, place.identity(), place.config(), "failures", failures);
        this.journal = new CrashJournal(failures,
                new ConfigMapJournalStore(client, failureTransfer, place.identity().shard(), tenure), time);
        this.work = new TaskRunner(tenure, claims, failures, journal, processor, processing, place.identity().shard(),
                place.config().getMetadata().getUid(), time, clock);
        this.keys = new InformerKeySource(client, place.wanted(), place.identity().namespace(), work::offer,
                work::offerRepeat, time);
        this.reprocessesMovedKeys = processor.beginsAnew();
        if (hasKeys && !reprocessesMovedKeys) {
            transfers.add(new StateTransfer(client, place.identity(), place.config(), "done", work.marks()));
        }
        if (hasKeys && place.wanted().migration().filter(Migration::statePreserving).isPresent()) {
            transfers.add(
                    new StateTransfer(client, place.identity(), place.config(), "state", new StateTransfer.SlotState() {
                        @Override
                        public byte[] release(SlotSet slots) {
                            return processor.release(slots);
                        }

                        @Override
                        public void adopt(SlotSet slots, byte[] state) {
                            processor.adopt(slots, state);
                        }
                    }));
        }
        work.start(keys);
    }

    @Override
    public void inherits(SlotSet gained, SlotSet recovering) {
        if (!hasKeys) {
            return;
        }
        if (reprocessesMovedKeys) {
            work.marks().forget(gained);
        }
        if (!transfers.isEmpty() || !recovering.isEmpty()) {
            adoptSavedState(gained);
        }
        if (!recovering.isEmpty()) {
            recoveryQueuedAt = null;
        }
        journal.recover(recovering);
        deadLettersMoved |= failures.deadLetterCount() > 0;
    }

    private void adoptSavedState(SlotSet gained) {
        // The slots of a cancelled move may be among them.
        transfers.forEach(StateTransfer::writeReleased);
        failureTransfer.writeReleased();
        try {
            List<ConfigMap> saved = failureTransfer.list();
            transfers.forEach(one -> one.inherits(gained, saved));
            failureTransfer.inherits(gained, saved);
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            // Trying for ever would keep the slots without processing them.
            log.warn(
                    "takes {} slots without their saved state; this account needs list, create, update and delete on ConfigMaps: {}",
                    gained.size(), e.getMessage());
        }
    }

    @Override
    public void leaves(SlotSet slots, long epoch) {
        deadLettersMoved |= failures.deadLetterCount() > 0;
        if (reprocessesMovedKeys) {
            failures.removeIf(failure -> slots.contains(failure.slot()) && !failure.suspected());
        }
        transfers.forEach(one -> one.leaves(slots, epoch));
        failureTransfer.leaves(slots, epoch);
        journal.release(slots);
    }

    @Override
    public void owns(SlotSet owned, SlotSet arriving) {
        work.withdrawUnstarted();
        // A busy slot that is leaving stays cached, so that the status can name the object that delays it.
        keys.follow(owned, arriving.plus(tenure.busy()));
        if (tenure.isOver()) {
            failures.removeIf(ignored -> true);
            journal.trim(SlotSet.ALL);
        }
        readHealth.observe(keys.isSynced(), keys.listFailure(), tenure.remaining());
    }

    @Override
    public SlotSet recovering() {
        return journal.requiredSlots();
    }

    @Override
    public int retry(String key) {
        return work.retry(key);
    }

    @Override
    public boolean needsRecount() {
        return deadLettersMoved || !readHealth.error().equals(reportedReadError);
    }

    /** Gives up prefetching after half the migration timeout, so that the handover is not cancelled. */
    @Override
    public boolean isPrepared(SlotSet arriving) {
        if (!arriving.equals(expected)) {
            expected = arriving;
            expectedSince = time.nanos();
        }
        return keys.knows(arriving) || time.since(expectedSince).compareTo(prepareTimeout) >= 0;
    }

    @Override
    public Membership.Figures figures() {
        int count = keys.count();
        if (keys.knows(tenure.owned())) {
            forgetObsolete(count);
            journal.trim(isRecovered() ? journal.recovering().and(tenure.owned()) : SlotSet.NONE);
        }
        deadLettersMoved = false;
        reportedReadError = readHealth.error();
        if (!tenure.owned().isEmpty()) {
            claims.sweep();
        }
        TaskRunner.Counts counts = work.counts();
        return new Membership.Figures(work.load(), capacity, counts.queued(), count,
                keys.sample(ShardInstanceStatus.SAMPLE), counts.processed(), counts.failed(), failures.deadLetters(),
                failures.deadLetterCount(), work.oldestWaiting(tenure.ownedOrLeaving()), reportedReadError);
    }

    /** Forgets deleted objects, and those of other workers. What is leaving is kept for its handover. */
    private void forgetObsolete(int count) {
        SlotSet owned = tenure.owned();
        SlotSet leaving = tenure.ownedOrLeaving().minus(owned);
        work.marks().keep(leaving, count, keys::ownedObjects);
        failures.removeIf(failure -> {
            GenericKubernetesResource object = keys.get(failure.key());
            return !leaving.contains(failure.slot()) && (object == null || !owned.contains(keys.slotOf(object)));
        });
    }

    /** Whether every object that the dead worker may have had in flight is processed or a dead letter. Later changes do not prolong a recovery. */
    private boolean isRecovered() {
        if (journal.recovering().isEmpty()) {
            return true;
        }
        Instant queuedAt = Objects.requireNonNullElseGet(recoveryQueuedAt, clock::instant);
        recoveryQueuedAt = queuedAt;
        return work.oldestWaiting(journal.recovering()).flatMap(WaitingObject::queuedAt).map(queuedAt::isBefore)
                .orElse(true);
    }

    @Override
    public Duration taskTimeout() {
        return taskTimeout;
    }

    @Override
    public Optional<String> healthProblem() {
        return readHealth.error().or(processor::healthProblem);
    }

    @Override
    public void close() {
        work.close();
        keys.close();
    }
}
