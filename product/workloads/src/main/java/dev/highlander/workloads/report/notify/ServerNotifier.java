package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Reports the problems that each server of a shared store sends itself, from memory. The leader does not know another
 * machine's disk or memory, and nobody leads during an outage of the database. Not thread-safe.
 */
public final class ServerNotifier {
    private final Executor threads;
    private final InstantSource clock;
    private final Dispatcher dispatcher = new Dispatcher();
    private final Map<ServerProblem, WorkloadMark> marks = new EnumMap<>(ServerProblem.class);

    public ServerNotifier(Executor threads, InstantSource clock) {
        this.threads = threads;
        this.clock = clock;
    }

    /** Call it every second, with the store's present error and the causes of the machine's shortages. */
    public void tick(Sender sender, Optional<String> databaseError, Map<ServerProblem, String> shortages) {
        Map<ServerProblem, String> causes = new HashMap<>(shortages);
        causes.replaceAll((_, cause) -> "server " + sender.server() + ": " + cause);
        if (databaseError.isPresent()) {
            causes.put(ServerProblem.DATABASE_UNAVAILABLE, "server " + sender.server()
                    + " cannot use the database, so it starts no run, and its programs with"
                    + " failover stop after their outageTolerance at the latest: " + databaseError.get());
        }
        long now = clock.instant().getEpochSecond();
        List<Receiver> receivers = Routing.defaults(sender.settings().receivers());
        for (ServerProblem problem : ServerProblem.values()) {
            WorkloadMark mark = marks.getOrDefault(problem, WorkloadMark.NONE);
            NoticeRules.Result result = NoticeRules.apply(mark, problem, causes.get(problem), now);
            marks.put(problem, result.mark());
            dispatcher.enqueue(result, receivers, now);
        }
        dispatcher.advance(receivers, now);
        dispatcher.send(sender, receivers, threads, now);
    }
}
