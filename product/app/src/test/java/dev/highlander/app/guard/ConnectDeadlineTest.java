package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ConnectDeadlineTest {
    private final ManualTime time = new ManualTime();
    private final ConnectDeadline deadline = new ConnectDeadline(Duration.ofSeconds(6), time);

    @Test
    void aRetryGetsOnlyTheRestOfTheTimeout() {
        deadline.limit(CompletableFuture.failedFuture(new IllegalStateException("refused")));
        time.advance(Duration.ofSeconds(4));
        CompletionStage<String> retry = deadline.limit(new CompletableFuture<>());
        time.advance(Duration.ofSeconds(1));
        assertThat(retry).isNotDone();
        time.advance(Duration.ofSeconds(1));
        assertThat(retry).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("--timeout");
    }

    @Test
    void aRenewalIsNotLimited() {
        assertThat(deadline.limit(CompletableFuture.completedFuture("read"))).isCompletedWithValue("read");
        CompletionStage<String> renewal = deadline.limit(new CompletableFuture<>());
        time.advance(Duration.ofMinutes(1));
        assertThat(renewal).isNotDone();
    }
}
