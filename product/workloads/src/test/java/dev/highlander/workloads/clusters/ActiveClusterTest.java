package dev.highlander.workloads.clusters;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Two clusters, their controllers and their workloads in virtual time, with the real protocol over the real in-process store. */
class ActiveClusterTest {
    private static final LeaseName OWNERSHIP = LeaseName.of("highlander-leader-lock:t");
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** Two controllers of one cluster look at the least so often. */
    private static final int LONGEST_NAP_SECONDS = 10;

    private final ManualTime time = new ManualTime();
    private InProcessLeaseStore store = new InProcessLeaseStore(time);
    private final Place east = new Place("east");
    private final Place west = new Place("west");

    @Test
    void theOldClusterStopsItsWorkloadsBeforeTheNewOneStarts() {
        Controller a = new Controller(east, "a", LossPolicy.WAIT);
        Controller b = new Controller(west, "b", LossPolicy.WAIT);
        a.turn();
        assertThat(east.running()).isTrue();
        a.resign();
        b.turn();
        assertThat(b.stance).isEqualTo(new Stance.Waiting("east"));
        a.turn();
        assertThat(a.stance).isEqualTo(new Stance.Evacuate(2, "west"));
        b.turn();
        assertThat(west.running()).as("the old ones still end").isFalse();
        for (int i = 0; i < 30; i++) {
            time.advance(Duration.ofSeconds(1));
            b.turn();
            a.turn();
            assertThat(east.running() && west.running()).isFalse();
        }
        assertThat(east.running()).isFalse();
        assertThat(west.running()).isTrue();
        assertThat(b.active.active()).isEqualTo("west");
    }

    @Test
    void aSilentClusterBlocksTheMoveUntilItIsConfirmedToBeDown() {
        Controller a = new Controller(east, "a", LossPolicy.WAIT);
        Controller b = new Controller(west, "b", LossPolicy.WAIT);
        a.turn();
        for (int i = 0; i < 1000; i++) {
            time.advance(Duration.ofMinutes(10));
            b.turn();
            assertThat(west.running()).isFalse();
        }
        var right = store.read(ActiveCluster.right("t")).toCompletableFuture().join();
        store.release(right.name(), requireNonNull(right.holder()), right.epoch());
        east.stop(0);
        b.turn();
        assertThat(west.running()).isTrue();
    }

    @Test
    void aPartitionedClusterStopsItsWorkloadsWithinHalfTheTakeoverTimeout() {
        Controller a = new Controller(east, "a", LossPolicy.replaceAfter(TIMEOUT));
        Controller b = new Controller(west, "b", LossPolicy.replaceAfter(TIMEOUT));
        a.turn();
        a.cut = true;
        long seconds = 0;
        while (!west.running()) {
            time.advance(Duration.ofSeconds(1));
            seconds++;
            a.turn();
            b.turn();
            assertThat(east.running() && west.running()).as("after %s s", seconds).isFalse();
            assertThat(east.told).as("after %s s", seconds).isEqualTo(seconds >= 59);
        }
        assertThat(seconds).isBetween(119L, 122L);
    }

    @Test
    void theActiveClusterStaysActiveWhenTheStoreLosesItsData() {
        Controller a = new Controller(east, "a", LossPolicy.WAIT);
        Controller b = new Controller(west, "b", LossPolicy.WAIT);
        a.turn();
        b.turn();

        store = new InProcessLeaseStore(time);
        b.turn();

        assertThat(b.stance).as("b leads now, and remembers where the workloads run")
                .isEqualTo(new Stance.Waiting("east"));
        assertThat(east.running()).isTrue();
        assertThat(west.running()).isFalse();
    }

    @Test
    void aPartitionOfOneControllerStopsNoWorkload() {
        Controller a = new Controller(east, "a", LossPolicy.replaceAfter(TIMEOUT));
        Controller second = new Controller(east, "a2", LossPolicy.replaceAfter(TIMEOUT));
        a.turn();
        second.cut = true;
        for (int i = 0; i < 500; i++) {
            time.advance(Duration.ofSeconds(5));
            a.turn();
            second.turn();
            assertThat(east.running()).isTrue();
            assertThat(east.told).isFalse();
        }
    }

    @Test
    void underAnyFaultAtMostOneClusterRunsAndEventuallyOneDoes() {
        for (int seed = 1; seed <= 100; seed++) {
            new ActiveClusterTest().simulate(seed, LossPolicy.WAIT);
            new ActiveClusterTest().simulate(seed, LossPolicy.replaceAfter(TIMEOUT));
        }
    }

    /** Controllers come and go and are cut off; who is replaced after a while has always one that looks, as the documentation demands. */
    private void simulate(int seed, LossPolicy policy) {
        String what = "seed " + seed + " " + policy;
        Random random = new Random(seed);
        List<Controller> controllers = new ArrayList<>();
        for (Place place : List.of(east, west)) {
            controllers.add(new Controller(place, place.name + "-1", policy));
            controllers.add(new Controller(place, place.name + "-2", policy));
        }
        for (int step = 0; step < 400; step++) {
            time.advance(Duration.ofMillis(random.nextInt(1500)));
            Controller one = controllers.get(random.nextInt(controllers.size()));
            switch (random.nextInt(40)) {
                case 0 -> one.cut = !one.cut;
                case 1 -> one.resign();
                case 2 -> one.restart(policy);
                case 3 -> controllers.forEach(each -> each.cut = each.place == one.place);
                case 4 -> controllers.forEach(each -> each.cut = false);
                case 5 -> one.asleep = !one.asleep;
                default -> {
                }
            }
            for (Controller each : controllers) {
                boolean must = policy.replaces() && time.nanos() - each.looked > LONGEST_NAP_SECONDS * 1_000_000_000L;
                if (must || (!each.asleep && random.nextInt(3) == 0)) {
                    each.turn();
                    assertThat(east.running() && west.running()).as("%s step %s", what, step).isFalse();
                }
            }
        }
        controllers.forEach(each -> {
            each.cut = false;
            each.asleep = false;
        });
        for (int i = 0; i < 400; i++) {
            time.advance(Duration.ofSeconds(1));
            controllers.forEach(Controller::turn);
            assertThat(east.running() && west.running()).as("%s at the end", what).isFalse();
        }
        assertThat(east.running() || west.running()).as("%s: somebody runs in the end", what).isTrue();
    }

    /** A cluster with one workload, which takes a while to end, and its fence. */
    private final class Place implements Neighbours {
        private final String name;
        private final ClusterId id;
        private final Map<String, String> asked = new HashMap<>();
        private final Map<String, String> answers = new HashMap<>();
        private long fence;
        private boolean there;
        private boolean told;
        private long endsAt;

        Place(String name) {
            this.name = name;
            this.id = new ClusterId(name,
                    UUID.nameUUIDFromBytes(name.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        }

        boolean running() {
            return there && !(told && time.nanos() - endsAt >= 0);
        }

        void run(long epoch) {
            if (epoch >= fence && !running()) {
                fence = epoch;
                there = true;
                told = false;
            }
        }

        void stop(long epoch) {
            fence = Math.max(fence, epoch);
            if (running() && !told) {
                told = true;
                endsAt = time.nanos() + Duration.ofSeconds(epoch == 0 ? 0 : 25).toNanos();
            }
        }

        @Override
        public Map<String, String> open() {
            Map<String, String> open = new HashMap<>(asked);
            open.entrySet().removeIf(entry -> entry.getValue().equals(answers.get(entry.getKey())));
            return open;
        }

        @Override
        public void ask(String controller, String question) {
            asked.put(controller, question);
        }

        @Override
        public void answer(String controller, String question) {
            answers.put(controller, question);
        }

        @Override
        public boolean answered(String controller, String question) {
            return question.equals(answers.get(controller));
        }
    }

    /** A controller with a simple elector. */
    private final class Controller implements LeaseStore {
        private final Place place;
        private final String id;
        private ActiveCluster active;
        private Stance stance = new Stance.Idle();
        private boolean cut;
        private boolean asleep;
        private long looked = time.nanos();
        private int number;
        private int term;
        private OptionalLong epoch = OptionalLong.empty();
        private long until;

        Controller(Place place, String id, LossPolicy policy) {
            this.place = place;
            this.id = id;
            this.active = begin(policy);
        }

        private ActiveCluster begin(LossPolicy policy) {
            return new ActiveCluster(new ActiveCluster.Member("t", place.id, id, policy, TTL), this, time, place,
                    () -> Integer.toString(number++, 36));
        }

        void restart(LossPolicy policy) {
            epoch = OptionalLong.empty();
            term++;
            active = begin(policy);
        }

        void resign() {
            if (epoch.isPresent() && !cut) {
                store.release(OWNERSHIP, me(), new Epoch(epoch.getAsLong()));
                epoch = OptionalLong.empty();
                term++;
            }
        }

        void turn() {
            looked = time.nanos();
            elect();
            stance = active.look(epoch);
            switch (stance) {
                case Stance.Active _ -> epoch.ifPresent(place::run);
                case Stance.Evacuate evacuate -> {
                    place.stop(evacuate.epoch());
                    if (!place.running() && !cut) {
                        active.evacuated();
                    }
                }
                case Stance.Idle _,Stance.Waiting _ -> {
                }
            }
        }

        private void elect() {
            long now = time.nanos();
            if (epoch.isPresent() && !cut && store.renew(OWNERSHIP, me(), new Epoch(epoch.getAsLong()), TTL)
                    .toCompletableFuture().join() instanceof LeaseAnswer.Renewed) {
                until = now + TTL.toNanos();
            } else if (epoch.isPresent() && (!cut || until - now <= 0)) {
                epoch = OptionalLong.empty();
                term++;
            }
            if (epoch.isEmpty() && !cut && store.acquire(OWNERSHIP, me(), TTL).toCompletableFuture()
                    .join() instanceof LeaseAnswer.Granted(Epoch granted)) {
                epoch = OptionalLong.of(granted.value());
                until = now + TTL.toNanos();
            }
        }

        private HolderId me() {
            return HolderId.of(id, "term" + term);
        }

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return cut
                    ? CompletableFuture.failedFuture(new LeaseStoreException("cut off"))
                    : store.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
