package dev.highlander.ownership.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Several processes with sessions over one store. */
class SessionLeaseStoreTest {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final HolderId ANN = HolderId.of("ann", "1");
    private static final HolderId BOB = HolderId.of("bob", "1");

    private final ManualTime time = new ManualTime();
    private final Ledger ledger = new Ledger(new InProcessLeaseStore(time));
    private final LeaseStore anns = process("ann", Duration.ZERO);
    private final LeaseStore bobs = process("bob", Duration.ZERO);
    private final LeaseName lease = LeaseName.of("orders");
    private final LeaseName other = LeaseName.of("reports");

    @Test
    void aThousandRenewalsAreOneRequest() {
        LeaseStore store = process("cid", Duration.ofMillis(50));
        List<LeaseName> leases = IntStream.range(0, 1000).mapToObj(i -> LeaseName.of("lease/" + i)).toList();
        leases.forEach(each -> assertThat(granted(store, each, ANN)).isEqualTo(new Epoch(1)));
        ledger.requests.clear();

        CompletionStage<List<LeaseAnswer>> answers = store.submit(leases.stream()
                .<LeaseRequest>map(each -> new LeaseRequest.Renew(each, ANN, new Epoch(1), TTL)).toList());
        assertThat(answers.toCompletableFuture()).isNotDone();
        time.pass(Duration.ofMillis(50));

        assertThat(heard(answers)).hasSize(1000).containsOnly(new LeaseAnswer.Renewed());
        assertThat(ledger.requests).singleElement().isInstanceOf(LeaseRequest.Renew.class);
    }

    @Test
    void aProcessThatDiesLosesAllItsLeasesAfterATimeToLive() {
        Epoch first = granted(anns, lease, ANN);
        granted(anns, other, ANN);
        time.pass(TTL.minusMillis(1));
        assertThat(heard(bobs.acquire(lease, BOB, TTL))).isInstanceOf(LeaseAnswer.Held.class);

        time.pass(Duration.ofMillis(1));

        assertThat(granted(bobs, lease, BOB)).isEqualTo(first.next());
        assertThat(granted(bobs, other, BOB)).isEqualTo(first.next());
        // It was only slow.
        assertThat(heard(anns.renew(lease, ANN, first, TTL))).isInstanceOf(LeaseAnswer.Lost.class);
        assertThat(heard(anns.acquire(other, HolderId.of("ann", "2"), TTL))).isInstanceOf(LeaseAnswer.Held.class);
    }

    @Test
    void aLeaseThatNobodyRenewsIsGivenBackThoughTheProcessLives() {
        Epoch kept = granted(anns, lease, ANN);
        granted(anns, other, ANN);
        for (int i = 0; i < 8; i++) {
            time.pass(TTL.dividedBy(6));
            assertThat(heard(anns.renew(lease, ANN, kept, TTL))).isEqualTo(new LeaseAnswer.Renewed());
        }

        assertThat(granted(bobs, other, BOB)).isEqualTo(new Epoch(2));
        assertThat(heard(bobs.acquire(lease, BOB, TTL))).isInstanceOf(LeaseAnswer.Held.class);
    }

    @Test
    void keepsLeaseForHoursWithFewWrites() {
        Epoch epoch = granted(anns, lease, ANN);
        ledger.requests.clear();
        int renewals = 3 * 4 * 60;
        for (int i = 0; i < renewals; i++) {
            time.pass(TTL.dividedBy(3));
            assertThat(heard(anns.renew(lease, ANN, epoch, TTL))).isEqualTo(new LeaseAnswer.Renewed());
        }

        assertThat(ledger.requests.stream().filter(request -> request.lease().equals(lease))).hasSizeBetween(10, 30);
        assertThat(heard(ledger.acquire(lease, BOB, TTL))).isInstanceOf(LeaseAnswer.Held.class);
    }

    @Test
    void sessionAndPlainHoldersExcludeEachOther() {
        granted(anns, lease, ANN);
        time.pass(TTL.dividedBy(2));

        assertThat(heard(ledger.acquire(lease, BOB, TTL))).isInstanceOf(LeaseAnswer.Held.class);
        granted(ledger, other, BOB);
        assertThat(heard(anns.acquire(other, ANN, TTL))).isInstanceOf(LeaseAnswer.Held.class);
    }

    @Test
    void renewalReportsLossAfterEpochIsAdvanced() {
        Epoch epoch = granted(anns, lease, ANN);

        assertThat(heard(bobs.advance(lease, new Epoch(7))).epoch()).isEqualTo(new Epoch(7));

        assertThat(heard(anns.renew(lease, ANN, epoch, TTL))).isInstanceOf(LeaseAnswer.Lost.class);
        assertThat(granted(bobs, lease, BOB)).isEqualTo(new Epoch(8));
    }

    @Test
    void otherLeasesOfSessionStayHeldForTtlAfterOneIsTaken() {
        granted(anns, lease, ANN);
        granted(anns, other, ANN);
        heard(bobs.advance(lease, new Epoch(7)));

        assertThat(heard(bobs.acquire(other, BOB, TTL))).isInstanceOf(LeaseAnswer.Held.class);
        time.pass(TTL);
        assertThat(granted(bobs, other, BOB)).isEqualTo(new Epoch(2));
    }

    @Test
    void processesThatComeAndGoUseTheSameSessions() {
        for (int i = 0; i < 20; i++) {
            granted(process("pod-" + i, Duration.ZERO), LeaseName.of("lease/" + i), HolderId.of("pod-" + i, "1"));
            time.pass(TTL);
        }

        assertThat(ledger.requests.stream().map(request -> request.lease().value())
                .filter(name -> name.startsWith("session/")).distinct()).containsExactly("session/15000/0");
    }

    /** What was given back for being late may be given back once more, much later: that must not be the claim of the next try. */
    @Test
    void noClaimIsMadeTwice() {
        for (int i = 0; i < 3; i++) {
            granted(anns, lease, ANN);
            // Another lease keeps the process looking after what nobody renews.
            for (int look = 0; look < 4; look++) {
                time.pass(TTL.dividedBy(2));
                granted(anns, other, HolderId.of("ann", "other-" + i + "-" + look));
                time.pass(TTL);
            }
        }

        assertThat(ledger.requests.stream().filter(request -> request.lease().equals(lease))
                .flatMap(request -> request instanceof LeaseRequest.Acquire acquire
                        ? Stream.of(acquire.holder())
                        : Stream.empty()))
                .hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void aClaimSaysInWhichSessionItWasMade() {
        Session session = new Session(TTL, 3, new Epoch(12), "9e2b");
        HolderId claim = session.claim(ANN, 100);

        assertThat(claim).hasToString("ann#1-2s-in-15000-3-12-9e2b");
        assertThat(Session.of(claim)).isEqualTo(session);
        assertThat(Session.bare(claim)).isEqualTo(ANN);
        assertThat(Session.of(ANN)).isNull();
        assertThat(Session.bare(ANN)).isEqualTo(ANN);
        // What an elector or somebody else has made, and only looks like it.
        Stream.of("a-in-1-2-3-b", "-a-in-1-2-3-b", "x-a-in-1-2-3", "x-a-in-1-2-3-b-c", "x-a-in-1-2-three-b",
                "x-a-in--2-3-b",
                "x-a-in-1-2-3-b.c", "x--in-1-2-3-b", "x-a-in-1-1234567-3-b", "x-a-in-1-2-3-123456789")
                .map(token -> HolderId.of("ann", token)).forEach(other -> {
                    assertThat(Session.of(other)).as(other.toString()).isNull();
                    assertThat(Session.bare(other)).isEqualTo(other);
                });
    }

    private LeaseStore process(String name, Duration window) {
        return new SessionLeaseStore(ledger, time, name, new Random(name.hashCode()), window);
    }

    private static Epoch granted(LeaseStore store, LeaseName lease, HolderId holder) {
        LeaseAnswer answer = heard(store.acquire(lease, holder, TTL));
        assertThat(answer).isInstanceOf(LeaseAnswer.Granted.class);
        return ((LeaseAnswer.Granted) answer).epoch();
    }

    private static <T> T heard(CompletionStage<T> answer) {
        CompletableFuture<T> future = answer.toCompletableFuture();
        assertThat(future).isCompleted();
        return future.join();
    }

    /** Notes what a store is asked. */
    private record Ledger(LeaseStore store, List<LeaseRequest> requests) implements LeaseStore {
        Ledger(LeaseStore store) {
            this(store, new ArrayList<>());
        }

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            requests.addAll(batch);
            return store.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return store.changes(leases, listener);
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
