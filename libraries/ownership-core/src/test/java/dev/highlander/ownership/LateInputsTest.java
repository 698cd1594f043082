package dev.highlander.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What belongs to an earlier claim or grant, or comes too late, must neither begin, prolong nor release an ownership. */
class LateInputsTest {
    private static final ElectorConfig CONFIG = ElectorConfig.builder("test", "ann").ttl(Duration.ofSeconds(15))
            .build();

    private final ElectorCore core = new ElectorCore(new ElectorRules(CONFIG, new SplittableRandom(1)));
    private final List<Effect.Send> sent = new ArrayList<>();
    private long now;

    LateInputsTest() {
        on(new Input.Start());
    }

    @Test
    void aGrantThatArrivesAfterItsDeadlineIsNotUsed() {
        Effect.Send request = next(LeaseRequest.Acquire.class);
        now += CONFIG.ttl().toNanos();
        grant(request, 1);

        assertThat(core.state()).isEqualTo(ElectorState.WAITING);
    }

    @Test
    void theGrantOfAClaimThatWasGivenUpIsReleased() {
        Effect.Send slow = next(LeaseRequest.Acquire.class);
        on(new Input.Answered(next(LeaseRequest.Acquire.class).call(),
                new LeaseAnswer.Spent(Lease.untouched(CONFIG.lease()))));
        grant(slow, 1);

        assertThat(core.state()).isEqualTo(ElectorState.WAITING);
        assertThat(releasedEpochs()).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 1})
    void aSecondGrantProlongsOnlyTheSameEpochAndNeverReleasesIt(long epoch) {
        Effect.Send first = next(LeaseRequest.Acquire.class);
        Effect.Send second = next(LeaseRequest.Acquire.class);
        raise(grant(first, 5));
        long deadline = core.deadline();
        grant(second, epoch);

        assertThat(core.deadline() > deadline).isEqualTo(epoch == 5);
        assertThat(releasedEpochs()).doesNotContain(5L);
    }

    @Test
    void anEarlierClaimsFenceDoesNotLetTheNextAct() {
        HolderId earlier = acquire(1);
        loseLease();
        acquire(2);
        raise(earlier);

        assertThat(core.state()).isEqualTo(ElectorState.RAISING);
    }

    @Test
    void aLeaseThatIsLostWhileItsFenceIsRaisedIsNeverOwned() {
        HolderId holder = acquire(1);
        loseLease();
        raise(holder);

        assertThat(core.leaseStands()).isFalse();
    }

    @Test
    void aFenceThatRespondsAfterTheDeadlineLetsNobodyAct() {
        HolderId holder = acquire(1);
        now = core.deadline();
        raise(holder);

        assertThat(core.leaseStands()).isFalse();
    }

    @Test
    void aHandOverWaitsForItsOwnWorkAndNotForAnEarlierOwnerships() {
        HolderId earlier = acquire(1);
        loseLease();
        HolderId holder = acquire(2);
        raise(holder);
        on(new Input.HandOver(null, now));
        on(new Input.Drained(earlier));
        assertThat(releasedEpochs()).isEmpty();

        on(new Input.Drained(holder));
        assertThat(releasedEpochs()).containsExactly(2L);
    }

    @Test
    void aLeaseThatIsLostDuringAHandOverEndsAtOnceAndIsNotSoughtBeforeTheListenerKnows() {
        raise(acquire(1));
        on(new Input.HandOver(null, now + CONFIG.ttl().toNanos()));
        loseLease();
        assertThat(core.leaseStands()).isFalse();

        now += Duration.ofHours(1).toNanos();
        on(new Input.Tick());
        assertThat(core.state()).isEqualTo(ElectorState.LOST);
    }

    @Test
    void aGrantThatShowsASecondLossOfDataIsLeftToExpire() {
        on(new Input.Refused(new Epoch(9)));
        acquire(2);
        assertThat(core.state()).isEqualTo(ElectorState.REGRESSED);
        acquire(1);

        assertThat(core.state()).isEqualTo(ElectorState.WAITING);
        assertThat(releasedEpochs()).isEmpty();
    }

    @Test
    void aRecoveryThatLosesItsLeaseDoesNotRevokeTheNextHolders() {
        on(new Input.Refused(new Epoch(9)));
        acquire(2);
        now += CONFIG.ttl().multipliedBy(2).toNanos();
        on(new Input.Tick());

        assertThat(core.state()).isEqualTo(ElectorState.WAITING);
    }

    @Test
    void aRecoveryEndsWhenAnotherHoldsTheLease() {
        on(new Input.Refused(new Epoch(9)));
        acquire(2);
        Lease others = new Lease(CONFIG.lease(), new Epoch(3), HolderId.of("bob", "1"), null, CONFIG.ttl());
        on(new Input.Answered(next(LeaseRequest.Acquire.class).call(), new LeaseAnswer.Held(others)));

        assertThat(core.state()).isEqualTo(ElectorState.WAITING);
    }

    @Test
    void theEndOfAnEarlierRecoveryDoesNotShortenTheWaitOfTheNext() {
        on(new Input.Refused(new Epoch(9)));
        acquire(2);
        Effect.Send advance = prolongUntilAdvance(2);
        now = core.deadline();
        on(new Input.Tick());
        sent.clear();
        acquire(3);
        assertThat(core.state()).isEqualTo(ElectorState.REGRESSED);
        on(new Input.Answered(advance.call(), new LeaseAnswer.State(Lease.untouched(CONFIG.lease()))));

        assertThat(core.state()).isEqualTo(ElectorState.REGRESSED);
        assertThat(releasedEpochs()).isEmpty();
    }

    /** Grants each request of a recovery until it asks to raise the store's epoch, and returns that request. */
    private Effect.Send prolongUntilAdvance(long epoch) {
        Effect.Send request = next(LeaseRequest.class);
        while (!(request.request() instanceof LeaseRequest.Advance)) {
            grant(request, epoch);
            request = next(LeaseRequest.class);
        }
        return request;
    }

    private HolderId acquire(long epoch) {
        return grant(next(LeaseRequest.Acquire.class), epoch);
    }

    private HolderId grant(Effect.Send request, long epoch) {
        on(new Input.Answered(request.call(), new LeaseAnswer.Granted(new Epoch(epoch))));
        return ((LeaseRequest.Acquire) request.request()).holder();
    }

    private void raise(HolderId holder) {
        on(new Input.Raised(holder, new Fence.Answer(true, Epoch.NONE)));
    }

    private void loseLease() {
        on(new Input.Answered(next(LeaseRequest.Renew.class).call(),
                new LeaseAnswer.Lost(Lease.untouched(CONFIG.lease()))));
    }

    /** Lets time pass until the elector has sent a request. */
    private Effect.Send next(Class<? extends LeaseRequest> kind) {
        for (int ticks = 0; sent.isEmpty() && ticks < 20; ticks++) {
            now = Math.max(now, core.wakeAt());
            on(new Input.Tick());
        }
        assertThat(sent).map(Effect.Send::request).singleElement().isInstanceOf(kind);
        return sent.removeFirst();
    }

    private List<Long> releasedEpochs() {
        return sent.stream().map(Effect.Send::request).filter(LeaseRequest.Release.class::isInstance)
                .map(request -> ((LeaseRequest.Release) request).epoch().value()).toList();
    }

    private void on(Input input) {
        for (Effect effect : core.on(input, now)) {
            if (effect instanceof Effect.Send send) {
                sent.add(send);
            }
        }
    }
}
