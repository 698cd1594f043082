package dev.highlander.workloads.report.notify;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Limits a job's notices of {@code notifyOnOutput}. The first is sent at once. Of those in the following interval, the last is sent at its end, with
 * their count. Pure, and stored.
 *
 * @param sent when the last notice was queued
 * @param held the last notice since then, if there is one
 * @param count how many there were
 */
record OutputThrottle(long sent, List<Notice> held, int count) {
    static final OutputThrottle NONE = new OutputThrottle();
    /** Less than an hour, so that an hourly job is not delayed. */
    private static final long INTERVAL = Duration.ofMinutes(55).toSeconds();

    /** For a mark of version 0.7.0, which has none. */
    OutputThrottle() {
        this(0, List.of(), 0);
    }

    OutputThrottle add(Notice notice) {
        return new OutputThrottle(sent, List.of(notice), count + 1);
    }

    /** Passes on the held notice if it is due. */
    OutputThrottle release(long now, Consumer<Notice> queue) {
        if (held.isEmpty() || now - sent < INTERVAL) {
            return this;
        }
        Notice last = held.getLast();
        queue.accept(count == 1 ? last : last.withRemark(count + " runs have printed output since the last message"));
        return new OutputThrottle(now, List.of(), 0);
    }
}
