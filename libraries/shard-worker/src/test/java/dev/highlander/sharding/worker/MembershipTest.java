package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus.PartialRelease;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The order of a worker's steps during a handover. */
class MembershipTest {
    private static final HashRange LOW = new HashRange(0, (1L << 31) - 1);
    private static final HashRange HIGH = new HashRange(1L << 31, HashRange.LAST);

    private final ManualTime time = new ManualTime();
    private final List<String> done = new ArrayList<>();
    private final Tenure tenure = new Tenure("", time::nanos, () -> {});
    private final Store store = new Store();
    private boolean prepared = true;
    private SlotSet inherited = SlotSet.NONE;
    private final Membership membership = new Membership(store, shard(ShardInstanceSpec.joining("a", "keys")),
            new Identity("default", "keys", "a", "", ""), () -> "me", Duration.ofSeconds(30), tenure, new Work(), time,
            time.clock());

    /** An API server with one shard. */
    private final class Store implements ShardStore {
        private ShardInstance present = shard(ShardInstanceSpec.joining("a", "keys"));
        private long version;
        String uid = "uid";
        boolean exists;
        boolean away;
        Duration responseTime = Duration.ZERO;

        /** Updates the assignment, as the manager would. */
        void grant(long epoch, List<HashRange> ranges, List<Leaving> leaving, Arriving... arriving) {
            put(present
                    .with(new ShardInstanceSpec("a", "keys", epoch, "me", null, ranges, leaving, List.of(arriving))));
            membership.take(present);
            done.clear();
        }

        /** Gives the shard to another process. The worker gets no watch event. */
        void replaceHolder() {
            put(present.with(
                    new ShardInstanceSpec("a", "keys", 9, "other", null, List.of(LOW),
                            List.of(new Leaving("b", 9, "", List.of(HIGH))), List.of())));
            done.clear();
        }

        private ShardInstance put(ShardInstance shard) {
            shard.setMetadata(new ObjectMetaBuilder().withName("a").withUid(uid)
                    .withResourceVersion(Long.toString(++version)).build());
            present = shard;
            exists = true;
            return shard;
        }

        @Override
        public ShardInstance updateStatus(ShardInstance shard) {
            if (away) {
                throw new KubernetesClientException("the API server does not answer");
            }
            if (!exists) {
                throw new KubernetesClientException("it is not found", GONE, null);
            }
            if (ShardStore.version(shard) != version) {
                throw new KubernetesClientException("it has another version", CONFLICT, null);
            }
            time.advance(responseTime);
            done.add("reports " + shard.statusOrSilent().epoch());
            return put(shard);
        }

        @Override
        public @Nullable ShardInstance get(String name) {
            return exists ? present : null;
        }

        @Override
        public ShardInstance create(ShardInstance shard) {
            return put(shard);
        }

        @Override
        public ShardInstance update(ShardInstance shard) {
            return put(shard);
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public List<ShardInstance> list() {
            return List.of(present);
        }

        @Override
        public void delete(ShardInstance shard) {
            throw new IllegalStateException("no worker removes a shard");
        }
    }

    private final class Work implements Membership.Following {
        @Override
        public void owns(SlotSet owned, SlotSet arriving) {
            done.add("follows " + owned.size());
        }

        @Override
        public boolean isPrepared(SlotSet arriving) {
            return prepared;
        }

        @Override
        public void inherits(SlotSet gained) {
            assertThat(tenure.owned().intersects(gained)).as("owned before their state is read").isFalse();
            inherited = inherited.plus(gained);
        }

        @Override
        public void leaves(SlotSet slots, long epoch) {
            done.add("gives up " + slots.size());
        }

        @Override
        public Membership.Figures figures() {
            done.add("counts");
            return new Membership.Figures(0, 1, 0, 0, List.of(), 0, 0, List.of());
        }
    }

    private static ShardInstance shard(ShardInstanceSpec spec) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withName("a").build());
        shard.setSpec(spec);
        return shard;
    }

    /** Makes the worker own and acknowledge the whole ring. */
    private void owning() {
        membership.turn();
        membership.turn();
        store.grant(1, List.of(LOW, HIGH), List.of());
        membership.turn();
        assertThat(tenure.owned()).isEqualTo(SlotSet.ALL).isEqualTo(inherited);
    }

    private void leave() {
        store.grant(2, List.of(LOW), List.of(new Leaving("b", 2, "", List.of(HIGH))));
    }

    @Test
    void reportsReleaseBeforeWorkThatGrowsWithKeys() {
        owning();
        time.advance(Duration.ofSeconds(9));
        leave();
        assertThat(membership.turn()).isZero();
        assertThat(done).containsExactly("gives up 8192", "reports 2", "follows 8192");
        done.clear();
        assertThat(membership.turn()).as("the next count is not put off").isEqualTo(Duration.ofSeconds(1));
        time.advance(Duration.ofSeconds(1));
        done.clear();
        assertThat(membership.turn()).isEqualTo(Duration.ofSeconds(10));
        assertThat(done).containsExactly("follows 8192", "counts", "reports 2");
    }

    @Test
    void idleSlotsAreReleasedAtOnceAndABusyOneAfterItsTask() {
        owning();
        try (Permit _ = tenure.enter(SlotSet.SLOTS - 1).orElseThrow()) {
            leave();
            membership.turn();
            assertThat(done).as("the epoch, which an older manager reads, stays back").containsExactly("gives up 8191",
                    "reports 1", "follows 8192");
            assertThat(store.present.statusOrSilent().release())
                    .isEqualTo(new PartialRelease(2, SlotSet.of(IntStream.of(SlotSet.SLOTS - 1)).ranges()));
            assertThat(tenure.enter(SlotSet.SLOTS - 1)).as("no more of it begins").isEmpty();
            assertThat(membership.turn()).as("it does not poll").isEqualTo(Duration.ofSeconds(10));
        }
        done.clear();
        membership.turn();
        assertThat(done).startsWith("gives up 1", "reports 2");
        assertThat(store.present.statusOrSilent().release()).isNull();
    }

    @Test
    void stopsWatchingLeavingRangeEvenIfReportFails() {
        owning();
        leave();
        store.away = true;
        assertThatThrownBy(membership::turn).isInstanceOf(KubernetesClientException.class);
        assertThat(done).as("else it would not be looked at anew when it comes back").endsWith("follows 8192");
    }

    /** Otherwise its keys would be unprocessed while they are listed. */
    @Test
    void acceptsArrivingRangeOnlyWhenPrepared() {
        owning();
        store.grant(2, List.of(LOW), List.of(), new Arriving("b", 2, List.of(HIGH)));
        prepared = false;
        assertThat(membership.turn()).isEqualTo(Duration.ofMillis(10));
        assertThat(done).containsExactly("follows 8192");
        prepared = true;
        membership.turn();
        assertThat(done).endsWith("reports 2");
    }

    @Test
    void releasesLeavingRangeWithoutWaitingForArrivingOne() {
        owning();
        prepared = false;
        store.grant(3, List.of(), List.of(new Leaving("b", 3, "", List.of(LOW))), new Arriving("c", 2, List.of(HIGH)));
        membership.turn();
        assertThat(done).contains("gives up 8192", "reports 3");
    }

    @Test
    void aTaskIsInterruptedOneLeaseAfterTheLastAcceptedHeartbeatWasSent() {
        owning();
        time.advance(Duration.ofSeconds(10));
        store.responseTime = Duration.ofSeconds(15);
        membership.turn();
        store.away = true;
        try (Permit _ = tenure.enter(0).orElseThrow()) {
            assertThatThrownBy(membership::turn).isInstanceOf(KubernetesClientException.class);
            time.advance(Duration.ofSeconds(14));
            assertThat(Thread.interrupted()).isFalse();
            time.advance(Duration.ofSeconds(1));
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aRejectedHeartbeatRenewsNothingAndTheWorkerBecomesACandidate() {
        owning();
        time.advance(Duration.ofSeconds(30));
        store.replaceHolder();
        membership.turn();
        assertThat(tenure.enter(0)).isEmpty();

        membership.turn();
        membership.turn();
        assertThat(tenure.remaining()).isZero();
        assertThat(store.present.statusOrSilent().candidate()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShardThatIsTakenAwayOrRecreatedInterruptsItsTasks(boolean recreated) {
        owning();
        try (Permit _ = tenure.enter(0).orElseThrow()) {
            if (recreated) {
                store.uid = "another";
                store.create(shard(ShardInstanceSpec.joining("a", "keys")));
            } else {
                store.replaceHolder();
            }
            membership.take(store.present);
            membership.turn();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(tenure.enter(0)).isEmpty();
        }
    }

    @Test
    void aShardThatIsDeletedWithoutAWatchEventInterruptsItsTasks() {
        owning();
        try (Permit _ = tenure.enter(0).orElseThrow()) {
            store.uid = "another";
            store.exists = false;
            time.advance(Duration.ofSeconds(10));
            for (int turns = 0; turns < 3; turns++) {
                membership.turn();
            }

            assertThat(Thread.interrupted()).isTrue();
            assertThat(tenure.enter(0)).isEmpty();
        }
    }

    @Test
    void aWorkerThatNoManagerAdmitsWarnsOnceAfterALease() {
        Logger logger = (Logger) LoggerFactory.getLogger(Membership.class);
        List<String> warnings = new CopyOnWriteArrayList<>();
        Thread test = Thread.currentThread();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (Thread.currentThread().equals(test) && event.getLevel().equals(Level.WARN)) {
                    warnings.add(event.getFormattedMessage());
                }
            }
        };
        appender.start();
        logger.addAppender(appender);
        try {
            membership.turn();
            for (int seconds = 0; seconds < 90; seconds += 10) {
                membership.turn();
                assertThat(warnings).hasSize(seconds < 30 ? 0 : 1);
                time.advance(Duration.ofSeconds(10));
            }
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(warnings.getFirst()).contains("shard=a", "no manager");
    }

    @Test
    void aLateWatchEventIsIgnored() {
        owning();
        ShardInstance earlier = store.present;
        leave();
        membership.take(earlier);
        membership.turn();

        assertThat(tenure.enter(SlotSet.SLOTS - 1)).isEmpty();
    }

    @Test
    void aStoppingWorkerFinishesOnlyAfterItsSlotsAndTasksAreGone() {
        owning();
        membership.stop();
        membership.turn();
        assertThat(membership.isFinished()).isFalse();
        try (Permit _ = tenure.enter(0).orElseThrow()) {
            store.grant(2, List.of(), List.of(new Leaving("b", 2, "", List.of(LOW, HIGH))));
            membership.turn();
            assertThat(membership.isFinished()).isFalse();
        }
        membership.turn();
        assertThat(membership.isFinished()).isTrue();
    }

    @Test
    void aWorkerWithoutSlotsGoesOnUntilItIsStopped() {
        owning();
        store.grant(2, List.of(), List.of(new Leaving("b", 2, "", List.of(LOW, HIGH))));
        membership.turn();

        assertThat(membership.isFinished()).isFalse();
    }

    @Test
    void theLastStateOfIdleSlotsIsSavedOnlyUnderALease() {
        owning();
        try (Permit _ = tenure.enter(0).orElseThrow()) {
            membership.saveRemainingState();
        }
        assertThat(done).endsWith("gives up " + (SlotSet.SLOTS - 1));

        done.clear();
        time.advance(Duration.ofSeconds(30));
        membership.saveRemainingState();
        assertThat(done).noneMatch(step -> step.startsWith("gives up"));
    }

    @Test
    void aGoodbyeDoesNotOverwriteTheStatusOfASuccessor() {
        owning();
        store.replaceHolder();

        assertThat(membership.sayGoodbye()).isTrue();
        assertThat(done).isEmpty();
    }

    @Test
    void aReplacedWorkerNeitherRenewsNorMovesTheStateOfItsSuccessor() {
        owning();
        inherited = SlotSet.NONE;
        time.advance(Duration.ofSeconds(30));
        store.replaceHolder();
        membership.take(store.present);
        membership.turn();
        assertThat(tenure.enter(0)).isEmpty();
        assertThat(done).containsExactly("follows 0");

        membership.turn();
        assertThat(inherited).isEqualTo(SlotSet.NONE);
    }

    @Test
    void anOverdueHeartbeatGoesBeforeTheStateIsSaved() {
        owning();
        time.advance(Duration.ofSeconds(30));
        leave();
        membership.turn();
        membership.turn();

        assertThat(done).startsWith("reports 1", "gives up 8192");
    }
}
