package dev.highlander.controlplane.store.timeline;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which events the timeline accepts and evicts. */
class TimelineTest {
    private static final StoreOptions MAX_INLINE_WAKEUPS = StoreOptions.defaults().keeping(16, 1 << 20,
            Duration.ofDays(1));

    private final Timeline timeline = new Timeline(Root.EMPTY, MAX_INLINE_WAKEUPS);

    private Event put(Key key) {
        Event event = timeline.newest().event(key, document("x"));
        timeline.publish(List.of(event), timeline.newest().after(event));
        return event;
    }

    @Test
    void eventsThatDoNotFollowTheNewestRevisionAreRefused() {
        Event first = put(key("default", "a"));

        assertThatThrownBy(() -> timeline.publish(List.of(first), timeline.newest()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 events after revision 1 cannot lead to 1");
        assertThatThrownBy(() -> timeline.newest().after(first)).isInstanceOf(IllegalArgumentException.class);
        assertThat(timeline.newest().revision()).isEqualTo(new Revision(1));
    }

    @Test
    void rangesThatNobodyFollowsAreForgottenWithTheirEvents() {
        for (int i = 0; i < 1000; i++) {
            put(key("n" + i, "a"));
        }

        // One buffer for the collection, and one for each namespace with a retained event.
        assertThat(timeline.topics()).isLessThanOrEqualTo(1 + 16);
    }

    @Test
    void aRangeThatIsFollowedOutlivesItsEvents() throws Exception {
        try (Watch watch = timeline.watch(Range.namespace("configmaps", "quiet"), Revision.ZERO, _ -> true)) {
            for (int i = 0; i < 100; i++) {
                put(key("busy", "n" + i));
            }
            Event event = put(key("quiet", "a"));

            assertThat(watch.poll(Duration.ZERO, 10)).containsExactly(event);
        }
        int topics = timeline.topics();
        for (int i = 0; i < 100; i++) {
            put(key("busy", "m" + i));
        }
        assertThat(timeline.topics()).isEqualTo(topics - 1);
    }

    @Test
    void restartEndsOpenWatchesAndDropsHistory() throws Exception {
        Event first = put(key("default", "a"));
        try (Watch busy = timeline.watch(Range.collection("configmaps"), first.revision(), _ -> true);
                Watch quiet = timeline.watch(Range.collection("secrets"), first.revision(), _ -> true)) {
            Root elsewhere = new Root(new Revision(1000), timeline.newest().tree(), timeline.newest().bytes());

            timeline.restart(elsewhere);

            assertThatThrownBy(() -> busy.poll(Duration.ofDays(1), 1)).isInstanceOf(CompactedException.class);
            // The watch may have missed events in its range.
            assertThatThrownBy(() -> quiet.poll(Duration.ofDays(1), 1)).isInstanceOf(CompactedException.class);
            assertThat(timeline.oldest()).isEqualTo(new Revision(1000));
            assertThatThrownBy(() -> timeline.view(first.revision())).isInstanceOf(CompactedException.class);
            assertThatThrownBy(() -> timeline.restart(Root.EMPTY)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(timeline.watches()).isZero();
        try (Watch watch = timeline.watch(Range.collection("configmaps"), new Revision(1000), _ -> true)) {
            Event next = put(key("default", "b"));
            assertThat(next.revision()).isEqualTo(new Revision(1001));
            assertThat(watch.poll(Duration.ZERO, 10)).containsExactly(next);
        }
    }

    @Test
    void aRingGrowsAndShrinksWithoutLosingItsOrder() throws Exception {
        Timeline large = new Timeline(Root.EMPTY, StoreOptions.defaults().keeping(5000, 1 << 30, Duration.ofDays(1)));
        try (Watch watch = large.watch(Range.collection("configmaps"), Revision.ZERO, _ -> true)) {
            long expected = 0;
            for (int round = 0; round < 5; round++) {
                for (int i = 0; i < 3000; i++) {
                    Event event = large.newest().event(key("default", "n" + i), document("x"));
                    large.publish(List.of(event), large.newest().after(event));
                }
                large.compact(new Revision(large.newest().revision().value() - 2000 + round * 100L));
                if (round == 0) {
                    assertThatThrownBy(() -> watch.poll(Duration.ZERO, 1)).hasMessageContaining("compacted");
                }
            }
            try (Watch rest = large.watch(Range.collection("configmaps"), large.oldest(), _ -> true)) {
                expected = large.oldest().value();
                for (Event event : rest.poll(Duration.ZERO, Integer.MAX_VALUE)) {
                    assertThat(event.revision().value()).isEqualTo(++expected);
                }
            }
            assertThat(expected).isEqualTo(15_000);
        }
    }
}
