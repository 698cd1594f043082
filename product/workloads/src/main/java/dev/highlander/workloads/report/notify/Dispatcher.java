package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each receiver's {@link Outbox}, with at most one request in flight for each. It waits for no receiver. Not thread-safe. */
final class Dispatcher {
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);

    private final Map<String, Outbox> outboxes = new TreeMap<>();
    private final Map<String, Future<Delivery>> inFlight = new HashMap<>();

    void restore(Map<String, Outbox> stored) {
        outboxes.putAll(stored);
    }

    /** A copy, sorted by receiver. */
    Map<String, Outbox> outboxes() {
        return new TreeMap<>(outboxes);
    }

    void enqueue(NoticeRules.Result result, List<Receiver> receivers, long now) {
        for (Receiver receiver : receivers) {
            for (Notice notice : receiver.isPing() ? result.pings() : result.changes()) {
                outboxes.put(receiver.name(), outbox(receiver).add(receiver, notice, now));
            }
        }
    }

    /** Takes in the responses that have arrived, and forms the next messages. */
    void advance(List<Receiver> receivers, long now) {
        receivers.forEach(receiver -> advance(receiver, now));
        // During a rollout, the next leader may know a receiver that this one does not.
        outboxes.entrySet().removeIf(entry -> entry.getValue().isSpent(now)
                && receivers.stream().map(Receiver::name).noneMatch(entry.getKey()::equals));
    }

    private void advance(Receiver receiver, long now) {
        Future<Delivery> request = inFlight.get(receiver.name());
        if (request != null && !request.isDone()) {
            return;
        }
        inFlight.remove(receiver.name());
        Outbox before = outbox(receiver);
        Outbox after = (request == null ? before : before.after(receiver, request.resultNow(), now)).prepare(receiver,
                now);
        outboxes.put(receiver.name(), after);
        if (after.dropped().count() > before.dropped().count()) {
            log.warn("notifications dropped receiver={} count={} reason=\"{}\"", receiver.name(),
                    after.dropped().count() - before.dropped().count(), after.dropped().reason());
        } else if (!after.error().isEmpty() && !after.error().equals(before.error())) {
            log.warn("notification failed and is retried receiver={} error=\"{}\"", receiver.name(), after.error());
        }
    }

    /** Passes a request for each message that is due to {@code threads}. */
    void send(Sender sender, List<Receiver> receivers, Executor threads, long now) {
        for (Receiver receiver : receivers) {
            List<Notice> due = outbox(receiver).due(now);
            if (!due.isEmpty() && !inFlight.containsKey(receiver.name())) {
                FutureTask<Delivery> request = new FutureTask<>(() -> sender.send(receiver, due));
                threads.execute(request);
                inFlight.put(receiver.name(), request);
            }
        }
    }

    private Outbox outbox(Receiver receiver) {
        return outboxes.getOrDefault(receiver.name(), Outbox.EMPTY);
    }
}
