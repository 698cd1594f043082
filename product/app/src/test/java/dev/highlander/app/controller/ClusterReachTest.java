package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ClusterReachTest {
    private final ManualTime time = new ManualTime();
    private Supplier<CompletionStage<?>> answer = () -> CompletableFuture.completedFuture(null);
    private int yields;
    private final ClusterReach reach = new ClusterReach(() -> answer.get(),
            new HighlanderConfig.Leader(Duration.ofSeconds(15), Duration.ofSeconds(5)), time, () -> yields++);

    @Test
    void aSlowProbeCountsAsAnOutageWhileItLastsAndAfterwards() {
        long start = time.nanos();
        reach.start();
        time.advance(Duration.ofMinutes(1));
        assertThat(reach.connectedSince()).isEqualTo(start);

        CompletableFuture<Void> late = new CompletableFuture<>();
        answer = () -> late;
        time.advance(Duration.ofSeconds(10));
        long end = time.nanos();
        assertThat(reach.connectedSince()).isEqualTo(end);
        late.complete(null);
        time.advance(Duration.ofMinutes(1));
        assertThat(reach.connectedSince()).isEqualTo(end);
    }

    @Test
    void aClusterThatStaysSilentIsUnreachableWithinTwoLeases() {
        reach.start();
        time.advance(Duration.ofMinutes(1));
        CompletableFuture<Void> late = new CompletableFuture<>();
        answer = () -> late;

        time.advance(Duration.ofSeconds(30));
        assertThat(reach.trouble()).contains("cannot reach the cluster: no response");
        assertThat(yields).isOne();

        late.complete(null);
        assertThat(reach.trouble()).isEmpty();
    }

    @Test
    void outagesShorterThanALeaseChangeNothing() {
        reach.start();
        for (int i = 0; i < 10; i++) {
            answer = () -> CompletableFuture.failedFuture(new IllegalStateException("connection refused"));
            time.advance(Duration.ofSeconds(15));
            answer = () -> CompletableFuture.completedFuture(null);
            time.advance(Duration.ofSeconds(1));
        }
        assertThat(yields).isZero();
    }
}
