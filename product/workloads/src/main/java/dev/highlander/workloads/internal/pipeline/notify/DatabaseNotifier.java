package dev.highlander.workloads.internal.pipeline.notify;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Reports an outage of the servers' database. Nobody leads during one, and nothing can be stored, so each server sends this from memory. Not thread-safe. */
public final class DatabaseNotifier {
    private final Executor threads;
    private final InstantSource clock;
    private final Dispatcher dispatcher = new Dispatcher();
    private WorkloadMark mark = WorkloadMark.NONE;

    public DatabaseNotifier(Executor threads, InstantSource clock) {
        this.threads = threads;
        this.clock = clock;
    }

    /** Call it every second, with the store's present error. */
    public void tick(Sender sender, Optional<String> error) {
        long now = clock.instant().getEpochSecond();
        List<Receiver> receivers = Routing.defaults(sender.settings().receivers());
        String cause = error.map(text -> "server " + sender.server()
                + " cannot use the database, so it starts no run, and its programs with"
                + " failover stop after their outageTolerance at the latest: " + text).orElse(null);
        NoticeRules.Result result = NoticeRules.apply(mark, ServerProblem.DATABASE_UNAVAILABLE, cause, now);
        mark = result.mark();
        dispatcher.enqueue(result, receivers, now);
        dispatcher.advance(receivers, now);
        dispatcher.send(sender, receivers, threads, now);
    }
}
