package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Combines the requests of many electors into few script calls, and fails requests that time out.
 *
 * <p>Redis serves no other client while a script runs. So a call has at most {@value #STEPS_PER_CALL} requests, which
 * take one or two milliseconds, unless more than that concern a single lease. One flush never splits a lease's requests
 * over two calls, because a retry could then reorder them.
 */
final class Gatherer implements AutoCloseable {
    static final int STEPS_PER_CALL = 128;
    /** With this many calls in flight, even urgent requests are batched, because they would have to wait anyway. */
    private static final int BUSY = 16;

    private final Link<StatefulConnection<String, String>> link;
    private final Servers servers;
    private final Promotions promotions;
    private final IoThreads ioThreads;
    private final ScriptCalls calls;
    private final LeaseScript script;
    private final TimeSource time;
    private final Duration timeout;
    private final Duration gather;
    private final String where;
    private final Runnable demoted;

    // Guarded by this.
    private List<Submission> gathered = new ArrayList<>();
    private final ArrayDeque<Submission> pending = new ArrayDeque<>();
    private int callsUnderWay;
    private boolean flushArmed;
    private boolean flushQueued;
    private boolean sweepArmed;
    private boolean closed;

    private volatile boolean answering = true;

    Gatherer(Link<StatefulConnection<String, String>> link, Servers servers, Promotions promotions, Replicas replicas,
            IoThreads ioThreads, LeaseScript script,
            RedisLeaseStoreConfig config, TimeSource time, Runnable demoted) {
        this.demoted = demoted;
        this.link = link;
        this.servers = servers;
        this.promotions = promotions;
        this.ioThreads = ioThreads;
        this.script = script;
        this.time = time;
        calls = new ScriptCalls(servers, script, replicas, config);
        timeout = config.commandTimeout();
        gather = config.gather();
        where = "redis '" + config.address() + "'";
        // No request times out until the first connection has been made, and the request has had its time on it.
        sweepArmed = true;
        link.current().whenComplete((connection, failure) -> startSweeping());
    }

    /** One request, identified by its batch and its index there. */
    private record Step(Submission submission, int index) {
        LeaseRequest request() {
            return submission.batch.get(index);
        }
    }

    /** The script's answers to steps that were restricted by a wait. */
    private record Reply(List<Object> raw, FailoverWait failoverWait) {}

    /** Whether the last call was answered by a server that can take writes, or none has been made. */
    boolean isAnswering() {
        return answering;
    }

    /** Queues a batch for sending. Never blocks. */
    Submission submit(List<LeaseRequest> batch) {
        Submission submission = new Submission(batch, time.nanos() + timeout.toNanos());
        boolean now;
        synchronized (this) {
            if (closed) {
                submission.failed(new LeaseStoreException(where + ": closed"));
                return submission;
            }
            gathered.add(submission);
            pending.addLast(submission);
            if (!sweepArmed) {
                sweepArmed = true;
                time.after(timeout, this::sweep);
            }
            now = gather.isZero() || (submission.isUrgent() && callsUnderWay < BUSY);
            if (!now && !flushArmed) {
                flushArmed = true;
                time.after(gather, this::flushGathered);
            }
            now &= !flushQueued;
            flushQueued |= now;
        }
        if (now) {
            ioThreads.execute(this::flush);
        }
        return submission;
    }

    @Override
    public void close() {
        List<Submission> left;
        synchronized (this) {
            closed = true;
            left = new ArrayList<>(pending);
            pending.clear();
            gathered = new ArrayList<>();
        }
        left.forEach(submission -> submission.failed(new LeaseStoreException(where + ": closed")));
    }

    private void flushGathered() {
        synchronized (this) {
            flushArmed = false;
        }
        flush();
    }

    private void flush() {
        List<Submission> taken;
        synchronized (this) {
            flushQueued = false;
            taken = gathered;
            gathered = new ArrayList<>();
        }
        if (taken.isEmpty()) {
            return;
        }
        link.current().whenComplete((connection, failure) -> {
            if (failure == null) {
                send(connection, stepsOf(taken));
            } else {
                LeaseStoreException reason = new LeaseStoreException(Causes.text(failure), Causes.of(failure));
                taken.forEach(submission -> submission.failed(reason));
            }
        });
    }

    private static List<Step> stepsOf(List<Submission> submissions) {
        List<Step> steps = new ArrayList<>();
        for (Submission submission : submissions) {
            // One that is done has waited for a connection until its time was over.
            int count = submission.isDone() ? 0 : submission.batch.size();
            for (int i = 0; i < count; i++) {
                steps.add(new Step(submission, i));
            }
        }
        return steps;
    }

    private int groupOf(Step step) {
        return servers.group(script.key(step.request().lease()));
    }

    private void send(StatefulConnection<String, String> connection, List<Step> unsent) {
        // In the order of submission, which one endpoint for several slots then keeps.
        Map<Integer, Map<LeaseName, List<Step>>> places = new LinkedHashMap<>();
        for (Step step : unsent) {
            places.computeIfAbsent(groupOf(step), ignored -> new LinkedHashMap<>())
                    .computeIfAbsent(step.request().lease(), ignored -> new ArrayList<>(1)).add(step);
        }
        places.forEach((place, leases) -> {
            List<Step> chunk = new ArrayList<>();
            for (List<Step> steps : leases.values()) {
                if (!chunk.isEmpty() && chunk.size() + steps.size() > STEPS_PER_CALL) {
                    call(connection, place, chunk);
                    chunk = new ArrayList<>();
                }
                chunk.addAll(steps);
            }
            call(connection, place, chunk);
        });
    }

    private void call(StatefulConnection<String, String> connection, int place, List<Step> steps) {
        synchronized (this) {
            callsUnderWay++;
        }
        List<LeaseRequest> requests = steps.stream().map(Step::request).toList();
        Function<FailoverWait, CompletionStage<Reply>> call = wait -> calls
                .call(connection, place, wait.restrict(requests)).thenApply(raw -> new Reply(raw, wait));
        CompletionStage<Reply> answer;
        try {
            answer = requests.stream().anyMatch(LeaseRequest.Acquire.class::isInstance)
                    ? promotions.call(connection, place, call)
                    : call.apply(FailoverWait.NONE);
        } catch (RuntimeException e) {
            // Lettuce refuses at once on a connection that has just been closed.
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((reply, failure) -> {
            synchronized (this) {
                callsUnderWay--;
            }
            if (failure == null) {
                ioThreads.chooseCurrent();
                answering = true;
                // The script catches each step's error, so that one bad key does not spoil the others.
                reply.raw().stream().map(LeaseScript::error).filter(Causes::isOfUnavailableServer).findFirst()
                        .ifPresent(error -> unavailable(connection, error));
                answered(steps, reply);
            } else {
                failed(connection, steps, failure);
            }
        });
    }

    private void answered(List<Step> steps, Reply reply) {
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            try {
                step.submission.answered(step.index,
                        reply.failoverWait().answer(step.request(), script.answer(step.request(), reply.raw().get(i))));
            } catch (LeaseStoreException e) {
                step.submission.failed(new LeaseStoreException(where + ": " + e.getMessage(), e));
            }
        }
    }

    private void failed(StatefulConnection<String, String> connection, List<Step> steps, Throwable failure) {
        Throwable cause = Causes.of(failure);
        if (Causes.isOfConnection(failure)) {
            answering = false;
        }
        String error = String.valueOf(cause.getMessage());
        if (error.contains("CROSSSLOT")) {
            // Not every managed service says that it is a cluster, so this refusal is the sign. Nothing has been executed.
            servers.groupBySlot();
            if (steps.stream().map(this::groupOf).distinct().count() > 1) {
                send(connection, steps);
                return;
            }
        }
        String advice = "";
        if (Causes.isOfUnavailableServer(error)) {
            unavailable(connection, error);
        } else if (error.startsWith("MOVED")) {
            servers.refresh();
            if (servers instanceof OneServer) {
                advice = "; the server is one of several nodes of a cluster, so use redis-cluster:// or spring.data.redis.cluster.nodes";
            }
        }
        LeaseStoreException reason = new LeaseStoreException(
                where + ": " + steps.size() + (steps.size() == 1 ? " step" : " steps") + " not answered: "
                        + Causes.text(failure) + advice,
                cause);
        steps.forEach(step -> step.submission.failed(reason));
    }

    private void unavailable(StatefulConnection<String, String> connection, String error) {
        answering = false;
        if (servers.mayBeDemoted() && Causes.isOfReplica(error) && connection.equals(link.now())) {
            // A replica answers, which was the primary or stands where it was.
            demoted.run();
        }
    }

    private synchronized void startSweeping() {
        if (!closed) {
            time.after(timeout, this::sweep);
        }
    }

    /**
     * Removes completed batches, and fails those that have timed out. All have the same timeout, so the oldest come
     * first.
     */
    private void sweep() {
        List<Submission> late = new ArrayList<>();
        synchronized (this) {
            long now = time.nanos();
            Submission eldest;
            while ((eldest = pending.peekFirst()) != null && (eldest.isDone() || eldest.deadline - now <= 0)) {
                pending.removeFirst();
                if (!eldest.isDone()) {
                    late.add(eldest);
                }
            }
            sweepArmed = eldest != null;
            if (eldest != null) {
                time.after(Duration.ofNanos(eldest.deadline - now), this::sweep);
            }
        }
        if (!late.isEmpty()) {
            answering = false;
            LeaseStoreException reason = new LeaseStoreException(
                    where + ": no answer within " + timeout.toMillis() + " ms");
            late.forEach(submission -> submission.failed(reason));
        }
    }
}
