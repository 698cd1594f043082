package dev.highlander.app.internal.leases;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StoreWarmUpTest {
    private static final LeaseName NAME = LeaseName.of("job");

    private final ManualTime time = new ManualTime();
    private final StoreWarmUp warmUp = new StoreWarmUp(time);
    private final List<CompletableFuture<Boolean>> requests = new ArrayList<>();

    @Test
    void aHealthyStoreIsReadOnce() {
        CompletableFuture<Boolean> responded = warmUp.start(new DelayedStore(), NAME);
        requests.getLast().complete(true);

        assertThat(responded).isCompletedWithValue(true);
        time.advance(Duration.ofMinutes(1));
        assertThat(requests).hasSize(1);
    }

    @Test
    void afterATimeoutTheReadIsRepeatedUntilTheClientHasConnected() {
        CompletableFuture<Boolean> responded = warmUp.start(new DelayedStore(), NAME);
        failAfter(Duration.ofSeconds(1));
        failAfter(Duration.ofMillis(250));
        time.advance(Duration.ofMillis(250));
        assertThat(responded).isNotDone();

        requests.getLast().complete(true);
        assertThat(responded).isCompletedWithValue(true);
    }

    @Test
    void aConnectionThatTimedOutBeforeTheFirstReadIsTriedAgain() {
        time.advance(Duration.ofSeconds(2));
        CompletableFuture<Boolean> responded = warmUp.start(new DelayedStore(), NAME);
        failAfter(Duration.ZERO);
        time.advance(Duration.ofMillis(250));
        requests.getLast().complete(true);

        assertThat(responded).isCompletedWithValue(true);
    }

    @Test
    void aRefusedConnectionEndsTheWaitAtOnce() {
        CompletableFuture<Boolean> responded = warmUp.start(new DelayedStore(), NAME);
        failAfter(Duration.ofMillis(10));

        assertThat(responded).isCompletedWithValue(false);
    }

    @Test
    void aSilentStoreEndsTheWaitAfterFiveSeconds() {
        CompletableFuture<Boolean> responded = warmUp.start(new DelayedStore(), NAME);
        failAfter(Duration.ofSeconds(4));
        assertThat(responded).isNotDone();

        failAfter(Duration.ofSeconds(1));
        assertThat(responded).isCompletedWithValue(false);
        time.advance(Duration.ofMinutes(1));
        assertThat(requests).hasSize(2);
    }

    private void failAfter(Duration delay) {
        time.advance(delay);
        requests.getLast().completeExceptionally(new LeaseStoreException("not connected"));
    }

    /** Holds each request until the test completes it. */
    private final class DelayedStore implements LeaseStore {
        private final LeaseStore store = new InProcessLeaseStore(time);

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            requests.add(new CompletableFuture<>());
            return requests.getLast().thenCompose(_ -> store.submit(batch));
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
