package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.workloads.report.notify.Observation.Health;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {
    private static final Receiver CHAT = new Receiver("ops", MessageFormat.slack, Optional.empty(), Optional.of("URL"),
            false, Optional.empty(), Optional.empty());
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
                    new WorkloadMark.RunCursor(i, List.of("job-" + i + "@" + i)), 0, 0, List.of(), 0, 0,
                    OutputThrottle.NONE));
        }
        NotificationState state = new NotificationState(1, marks, Map.of("ops", outbox), List.of(),
                Map.of("ops", "bakup"), Map.of());

        assertThat(outbox.prepare(CHAT, DAY).dropped().count()).isOne();
        assertThat(StateStore.encode(state).length()).isLessThan(250 * 1024);
        assertThat(StateStore.decode(StateStore.encode(state))).contains(state);
        assertThat(StateStore.decode("edited")).isEmpty();
    }

    @Test
    void afterAnOutageOnlyTheNewestPingOfEachJobIsSent() {
        Receiver ping = new Receiver("check", MessageFormat.ping, Optional.empty(), Optional.of("URL"), true,
                Optional.empty(), Optional.empty());
        Outbox outbox = Outbox.EMPTY;
        for (long now = 0; now < 6000; now += 600) {
            Notice success = Notice.of(NoticeType.RunSucceeded, "cronjob/default/job-1", now, "succeeded", "");
            outbox = outbox.add(ping, success, now).prepare(ping, now).after(ping, Delivery.retry("HTTP 503"), now);
        }
        outbox = outbox.add(ping, failure(2, 6000), 6000).add(ping, failure(1, 6000), 6000).prepare(ping, 6000);

        assertThat(outbox.due(6000)).containsExactly(failure(1, 6000));
        assertThat(outbox.overdue(Instant.ofEpochSecond(6000))).isOne();
        assertThat(outbox.after(ping, Delivery.SUCCESS, 6000).entries()).map(Outbox.Entry::notice)
                .containsExactly(failure(2, 6000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"main exited with code 3", "main exited with code 137 (SIGKILL)",
        "main was killed: Liveness probe failed", "Pod a: Readiness probe failed", "Pod a: PostStartHook failed"})
    void outputThatACauseQuotesNeedsIncludeOutputToo(String cause) {
        Notice notice = Notice.of(NoticeType.RunFailed, "cronjob/default/a", 0, cause + ": private\nrow", "");

        assertThat(notice.output()).isEqualTo("private\nrow");
        assertThat(Outbox.EMPTY.add(CHAT, notice, 0).prepare(CHAT, 10).due(10)).singleElement()
                .returns(cause, Notice::cause).returns("", Notice::output);
    }

    private static Notice failure(int job, long time) {
        return Notice.of(NoticeType.RunFailed, "cronjob/default/job-" + job, time,
                "run job-" + job + ": exited with code 1",
                "private");
    }

    @Test
    void theStateOfVersion070IsRead() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(
                    """
                            {"enabled": 1, "outboxes": {}, "misrouted": [], "unmatched": {}, "marks": {"cronjob/default/a": {
                              "open": [{"id": "1", "type": "RunFailed", "workload": "cronjob/default/a", "time": 2, "cause": "code 1", "output": ""}],
                              "reported": 2, "health": "UNHEALTHY", "healthSince": 2, "runs": {"start": 2, "ended": []},
                              "missed": 0, "failover": 0, "crashes": [], "recovered": 0, "flapped": 0}}}"""
                            .getBytes(UTF_8));
        }
        NotificationState state = StateStore.decode(Base64.getEncoder().encodeToString(bytes.toByteArray()))
                .orElseThrow();

        assertThat(state.marks().values()).singleElement().returns(OutputThrottle.NONE, WorkloadMark::output)
                .returns("", mark -> mark.open().getFirst().server());
    }
}
