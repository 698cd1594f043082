package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What one receiver has yet to get, and when it is sent. Pure.
 *
 * @param batch how many of the first entries form the current message, which keeps its content and id through retries
 * @param notBefore the earliest time of the next request, in epoch seconds like all times here
 * @param failures how many requests in a row are to be retried
 * @param error why the last request failed; empty if it succeeded
 */
public record Outbox(List<Entry> entries, int batch, long notBefore, int failures, String error, Dropped dropped) {
    public static final Outbox EMPTY = new Outbox(List.of(), 0, 0, 0, "", Dropped.NONE);
    static final int MAX_ENTRIES = 2000;
    private static final int MAX_OUTPUTS = 5;
    private static final long DAY = Duration.ofDays(1).toSeconds();
    /** Failures that come together are gathered for so many seconds. */
    private static final long GATHER = 10;
    /** Between two messages. With the delay of a scan, it stays under a minute. */
    private static final long INTERVAL = 45;
    private static final long FIRST_RETRY = 5;
    private static final int MAX_DOUBLINGS = 5;
    private static final long OVERDUE = Duration.ofMinutes(2).toSeconds();
    /** A receiver that returns just within a day still gets a retry. */
    private static final long RETENTION = DAY + 2 * (FIRST_RETRY << MAX_DOUBLINGS);

    record Entry(Notice notice, long queued) {}

    /** The notices that were given up, with the last time and reason. They are forgotten a day after that time. */
    public record Dropped(int count, long time, String reason) {
        static final Dropped NONE = new Dropped(0, 0, "");
    }

    /** How many notices have waited for over two minutes. */
    public long overdue(Instant now) {
        return entries.stream().filter(entry -> now.getEpochSecond() - entry.queued > OVERDUE).count();
    }

    /** Whether it has nothing that could still be delivered. */
    boolean isSpent(long now) {
        return entries.stream().allMatch(entry -> now - entry.queued > RETENTION);
    }

    Outbox add(Receiver receiver, Notice notice, long now) {
        Entry entry = new Entry(
                receiver.includeOutput() && entries.size() < MAX_OUTPUTS ? notice : notice.withoutOutput(), now);
        Outbox longer = withEntries(Stream.concat(entries.stream(), Stream.of(entry)).toList());
        boolean beginsToGather = entries.isEmpty() && !receiver.isPing();
        return beginsToGather ? longer.withNotBefore(Math.max(notBefore, now + GATHER)) : longer;
    }

    /** Appends the notices of another outbox that this one lacks. */
    Outbox followedBy(Outbox later) {
        Map<String, Entry> byId = new LinkedHashMap<>();
        Stream.concat(entries.stream(), later.entries.stream())
                .forEach(entry -> byId.putIfAbsent(entry.notice.id(), entry));
        return withEntries(List.copyOf(byId.values()));
    }

    /** Drops what is too old or too much, and forms a message if one is due. Not while a request is in flight. */
    Outbox prepare(Receiver receiver, long now) {
        Outbox outbox = receiver.isPing() ? withoutSupersededPings() : this;
        int expired = (int) outbox.entries.stream().takeWhile(entry -> now - entry.queued > RETENTION).count();
        if (expired > 0) {
            return outbox.drop(expired, "not delivered within a day: " + error, now);
        }
        int surplus = outbox.entries.size() - MAX_ENTRIES;
        if (surplus > 0) {
            outbox = outbox.drop(surplus, "more than " + MAX_ENTRIES + " were waiting", now);
        }
        if (now - outbox.dropped.time > DAY) {
            outbox = outbox.withDropped(Dropped.NONE);
        }
        if (outbox.batch > 0 || now < notBefore) {
            return outbox;
        }
        int largestMessage = receiver.isPing() ? 1 : MAX_ENTRIES;
        return outbox.withBatch(Math.min(largestMessage, outbox.entries.size()));
    }

    /** The notices of the message to send now; empty if there is none. */
    List<Notice> due(long now) {
        return entries.stream().limit(now >= notBefore ? batch : 0).map(Entry::notice).toList();
    }

    Outbox after(Receiver receiver, Delivery delivery, long now) {
        long next = receiver.isPing() ? now : now + INTERVAL;
        return switch (delivery.status()) {
            case DELIVERED -> withoutFirst(batch).withFailures(0, "").withNotBefore(next);
            case REJECTED -> drop(batch, delivery.error(), now).withFailures(0, delivery.error()).withNotBefore(next);
            case RETRY -> withFailures(failures + 1, delivery.error()).withNotBefore(now + retryDelay(delivery));
        };
    }

    private long retryDelay(Delivery delivery) {
        return Math.max(delivery.retryAfter(), FIRST_RETRY << Math.min(failures, MAX_DOUBLINGS));
    }

    /** A dead-man service takes a ping as the present state. The newest takes over the oldest's place and age, so that an outage still shows as overdue. */
    private Outbox withoutSupersededPings() {
        Map<String, Entry> newest = new LinkedHashMap<>();
        for (Entry entry : entries) {
            newest.merge(entry.notice.workload(), entry, (older, newer) -> new Entry(newer.notice, older.queued));
        }
        return newest.size() == entries.size() ? this : withEntries(List.copyOf(newest.values())).withBatch(0);
    }

    private Outbox drop(int count, String reason, long now) {
        return withoutFirst(count).withDropped(new Dropped(dropped.count + count, now, reason));
    }

    /** Also ends the current message, which began with the first entry. */
    private Outbox withoutFirst(int count) {
        return withEntries(entries.stream().skip(count).toList()).withBatch(0);
    }

    private Outbox withEntries(List<Entry> entries) {
        return new Outbox(entries, batch, notBefore, failures, error, dropped);
    }

    private Outbox withBatch(int batch) {
        return new Outbox(entries, batch, notBefore, failures, error, dropped);
    }

    private Outbox withNotBefore(long notBefore) {
        return new Outbox(entries, batch, notBefore, failures, error, dropped);
    }

    private Outbox withFailures(int failures, String error) {
        return new Outbox(entries, batch, notBefore, failures, error, dropped);
    }

    private Outbox withDropped(Dropped dropped) {
        return new Outbox(entries, batch, notBefore, failures, error, dropped);
    }
}
