package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.internal.ConfigMapClaims;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows each object that a config selects, and whose slot is the worker's, to a {@link Processor}. */
final class KeyDuty implements Duty {
    private final Tenure tenure;
    private final Processor processor;
    private final Claims claims;
    private final KeyWork work;
    private final KeySource keys;
    private final int capacity;
    private final boolean reprocessesMovedKeys;
    private final TimeSource time;
    private final Duration prepareTimeout;
    private SlotSet expected = SlotSet.NONE;
    private long expectedSince;
    /** What goes along when keys change hands. */
    private final List<StateTransfer> luggage = new ArrayList<>();

    /**
     * Begins.
     *
     * @param processor closed with this
     * @throws IllegalArgumentException the config names a kind that is not there
     */
    KeyDuty(KubernetesClient client, ShardWorker.Place place, Processor processor, Tenure tenure, TimeSource time,
            InstantSource clock) {
        Processing processing = place.wanted().processor().orElse(Processors.NOTHING);
        this.tenure = tenure;
        this.time = time;
        this.prepareTimeout = place.wanted().migration().orElse(Migration.DEFAULT).timeout().dividedBy(2);
        this.capacity = processing.concurrency();
        this.processor = processor;
        // A config that selects no objects has nothing to claim or hand over, and its workers have no rights on ConfigMaps.
        boolean hasKeys = !place.wanted().sharded().isEmpty();
        this.claims = hasKeys
                ? ConfigMapClaims.of(client, place.config(), KeyRule.parse(place.wanted().keyBy()), tenure::token,
                        tenure::owns)
                : Claims.NONE;
        this.work = new KeyWork(tenure, claims, processor, processing, place.identity().shard(),
                place.config().getMetadata().getUid(), time, clock);
        this.keys = new InformedKeys(client, place.wanted(), place.identity().namespace(), work::offer, time);
        this.reprocessesMovedKeys = processor.beginsAnew();
        if (hasKeys && !reprocessesMovedKeys) {
            luggage.add(new StateTransfer(client, place.identity(), place.config(), "done", work.marks()));
        }
        if (hasKeys && place.wanted().migration().filter(Migration::statePreserving).isPresent()) {
            luggage.add(
                    new StateTransfer(client, place.identity(), place.config(), "state", new StateTransfer.Memory() {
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
    public void inherits(SlotSet gained) {
        if (reprocessesMovedKeys) {
            work.marks().forget(gained);
        }
        luggage.forEach(one -> one.inherits(gained));
    }

    @Override
    public void leaves(SlotSet slots, long epoch) {
        luggage.forEach(one -> one.leaves(slots, epoch));
    }

    @Override
    public void owns(SlotSet owned, SlotSet arriving) {
        keys.follow(owned, arriving);
    }

    /** What can't be read for long is taken over unread, before the hand-over would be called off. */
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
        work.keep(tenure.owned(), count);
        if (!tenure.owned().isEmpty()) {
            claims.sweep();
        }
        KeyWork.Counts counts = work.counts();
        return new Membership.Figures(work.load(), capacity, counts.queued(), count,
                keys.sample(ShardInstanceStatus.SAMPLE), counts.processed(), counts.failed(), work.deadLetters());
    }

    @Override
    public Optional<String> healthProblem() {
        return processor.healthProblem();
    }

    @Override
    public void close() {
        work.close();
        keys.close();
    }
}
