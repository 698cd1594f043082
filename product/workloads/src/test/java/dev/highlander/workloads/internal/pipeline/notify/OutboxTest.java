package dev.highlander.workloads.internal.pipeline.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.workloads.internal.pipeline.notify.Observation.Health;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {
    private static final Receiver CHAT = new Receiver("ops", MessageFormat.slack, Optional.empty(), Optional.of("URL"),
            false, Optional.empty());
    private static final int DAY = 86_400;

    @ParameterizedTest
    @ValueSource(ints = {1, 60, 180})
    void twoHundredFailuresTakeAtMostFiveMessagesAndEachUnderAMinute(int seconds) {
        Outbox outbox = Outbox.EMPTY;
        List<List<Notice>> messages = new ArrayList<>();
        int failed = 0;
        for (long now = 0; now < 400; now++) {
            while (failed < 200 && failed * seconds / 200 <= now) {
                outbox = outbox.add(CHAT, failure(failed++, now), now);
            }
            outbox = outbox.prepare(CHAT, now);
            if (!outbox.due(now).isEmpty()) {
                messages.add(outbox.due(now));
                assertThat(now - outbox.due(now).getFirst().time()).isLessThan(50);
                outbox = outbox.after(CHAT, Delivery.SUCCESS, now);
            }
        }
        assertThat(messages).hasSizeLessThanOrEqualTo(5);
        assertThat(messages.stream().flatMap(List::stream)).hasSize(200).doesNotHaveDuplicates()
                .allMatch(notice -> notice.output().isEmpty());
    }

    @Test
    void aMessageIsRetriedUnchangedForADayAndThenCountedAsDropped() {
        Outbox outbox = Outbox.EMPTY.add(CHAT, failure(1, 0), 0).prepare(CHAT, 10)
                .after(CHAT, new Delivery(Delivery.Status.RETRY, "HTTP 429", 90), 10).add(CHAT, failure(2, 20), 20);

        assertThat(outbox.prepare(CHAT, 99).due(99)).isEmpty();
        assertThat(outbox.prepare(CHAT, DAY).due(DAY)).containsExactly(failure(1, 0).withoutOutput());
        assertThat(outbox.overdue(Instant.ofEpochSecond(130))).isOne();
        assertThat(outbox.prepare(CHAT, 2 * DAY).dropped())
                .isEqualTo(new Outbox.Dropped(2, 2 * DAY, "not delivered within a day: HTTP 429"));
    }

    @Test
    void aFullOutboxFitsItsRecordAndDropsTheOldest() {
        Outbox outbox = Outbox.EMPTY;
        Map<String, WorkloadMark> marks = new TreeMap<>();
        for (int i = 0; i <= Outbox.MAX_ENTRIES; i++) {
            Notice notice = failure(i, i);
            outbox = outbox.add(CHAT, notice, i);
            marks.put(notice.workload(), new WorkloadMark(List.of(notice), i, Health.UNHEALTHY, i,
                    new WorkloadMark.RunCursor(i, List.of("job-" + i + "@" + i)), 0, 0, List.of()));
        }
        NotificationState state = new NotificationState(1, marks, Map.of("ops", outbox), List.of());

        assertThat(outbox.prepare(CHAT, DAY).dropped().count()).isOne();
        assertThat(StateStore.encode(state).length()).isLessThan(250 * 1024);
        assertThat(StateStore.decode(StateStore.encode(state))).contains(state);
        assertThat(StateStore.decode("edited")).isEmpty();
    }

    private static Notice failure(int job, long time) {
        return Notice.of(NoticeType.RunFailed, "cronjob/default/job-" + job, time,
                "run job-" + job + ": exited with code 1",
                "private");
    }
}
