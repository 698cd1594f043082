package dev.highlander.controlplane.apiserver.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.usage.UsageMeter.Rate;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rates are computed from two samples, and no unnecessary samples are taken. */
class UsageMeterTest {
    private static final NodeStreams.Target MAIN = new NodeStreams.Target("default", "p", "main");

    /** A fake node with its own clock, whose container uses half a core. */
    private static final class Node implements NodeStreams {
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");
        private long counted = 5_000_000_000L;
        private int looks;
        private boolean away;

        void pass(Duration time) {
            now = now.plus(time);
            counted += time.toNanos() / 2;
        }

        @Override
        public InputStream log(String node, LogRequest request) {
            return InputStream.nullInputStream();
        }

        @Override
        public List<Usage> usage(String node) throws IOException {
            looks++;
            if (away) {
                throw new IOException("no way to node " + node);
            }
            return List.of(new Usage(MAIN, now, counted, 1 << 20));
        }
    }

    private final Node node = new Node();
    private final UsageMeter meter = new UsageMeter(node, node::pass);

    private long cpu() throws InterruptedException {
        List<Rate> rates = meter.rates("a");
        assertThat(rates).hasSize(1);
        return rates.getFirst().cpuNanos();
    }

    @Test
    void theFirstQuestionTakesTwoLooksAndTheNextOneItsOwn() throws Exception {
        assertThat(cpu()).isEqualTo(500_000_000);
        assertThat(node.looks).isEqualTo(2);
        node.pass(Duration.ofSeconds(15));
        Rate rate = meter.rates("a").getFirst();
        assertThat(node.looks).isEqualTo(3);
        assertThat(rate.window()).isEqualTo(Duration.ofSeconds(15));
        assertThat(rate.cpuNanos()).isEqualTo(500_000_000);
    }

    @Test
    void afterAPauseTheRateIsAboutNowAndNotAboutThePause() throws Exception {
        cpu();
        node.pass(Duration.ofHours(1));
        assertThat(meter.rates("a").getFirst().window()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void restartedContainerHasNoRateYet() throws Exception {
        cpu();
        node.pass(Duration.ofSeconds(15));
        node.counted = 10;
        assertThat(meter.rates("a")).isEmpty();
        node.pass(Duration.ofSeconds(15));
        assertThat(cpu()).isEqualTo(500_000_000);
    }

    @Test
    void aNodeThatIsAwayUsesNothingThatIsKnown() throws Exception {
        cpu();
        node.away = true;
        assertThat(meter.rates("a")).isEmpty();
    }
}
