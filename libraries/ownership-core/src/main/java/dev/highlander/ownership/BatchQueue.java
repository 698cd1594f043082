package dev.highlander.ownership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides which lease requests a {@link BatchingLeaseStore} sends together, and when. It does no I/O.
 *
 * <ol>
 * <li>Each lease has its own queue of requests, which the code calls a line of steps. While one request is in flight,
 *     the later ones wait. So a lease's requests are executed in order, even with several batches in flight.
 * <li>A queue that holds only renewals waits until the batching window has passed or a batch is full. Any other queue
 *     is urgent, and is sent as soon as a lane is free. A lane carries one batch at a time.
 * <li>If there are several lanes, renewals never occupy all of them.
 * <li>If a request equals the last one in its queue, the two are merged and both callers get the same response.
 *     Releases are not merged, because their response tells which one came first.
 * </ol>
 *
 * <p>Times are nanoseconds of one monotonic clock. Not thread-safe.
 */
final class BatchQueue {
    private final BatchLimits limits;
    private final long window;
    private final Map<LeaseName, Line> lines = new HashMap<>();
    private final LinkedHashSet<Line> urgent = new LinkedHashSet<>();
    private final LinkedHashSet<Line> patient = new LinkedHashSet<>();
    private int busyLanes;
    private int lanesWithPatient;
    private int waiting;
    private long merged;

    BatchQueue(BatchLimits limits) {
        this.limits = limits;
        this.window = limits.window().toNanos();
    }

    /** Whether the queue has room for this many more requests. */
    boolean hasRoomFor(int steps) {
        return steps <= limits.waiting() - waiting;
    }

    int waiting() {
        return waiting;
    }

    long merged() {
        return merged;
    }

    /** Queues a request, and returns the future of its response. */
    CompletableFuture<LeaseAnswer> add(LeaseRequest request, long now) {
        Line line = lines.computeIfAbsent(request.lease(), ignored -> new Line());
        Step last = line.waiting.peekLast();
        if (last != null && !(request instanceof LeaseRequest.Release) && last.request.equals(request)) {
            merged++;
            return last.join();
        }
        Step step = new Step(request, line);
        line.waiting.addLast(step);
        line.urgent |= !(request instanceof LeaseRequest.Renew);
        waiting++;
        if (line.underWay == 0) {
            place(line, now);
        }
        return step.caller;
    }

    /** Returns the next batch and marks it as in flight, or returns null if none is due. */
    @Nullable
    Batch next(long now) {
        boolean withPatient = patientAreDue(now);
        if (busyLanes == limits.lanes() || (urgent.isEmpty() && !withPatient)) {
            return null;
        }
        List<Step> steps = new ArrayList<>();
        fill(steps, urgent);
        if (withPatient) {
            fill(steps, patient);
            lanesWithPatient++;
        }
        busyLanes++;
        waiting -= steps.size();
        return new Batch(steps, withPatient);
    }

    /** Returns when the batching window ends and {@link #next} must be called again, or {@link Agenda#NEVER}. */
    long wakeAt() {
        return patient.isEmpty() || !laneForPatient() ? Agenda.NEVER : patient.getFirst().readySince + window;
    }

    /** Records that a batch is no longer in flight. */
    void done(Batch batch, long now) {
        busyLanes--;
        lanesWithPatient -= batch.withPatient ? 1 : 0;
        for (Step step : batch.steps) {
            Line line = step.line;
            line.underWay--;
            if (line.underWay == 0) {
                if (line.waiting.isEmpty()) {
                    lines.remove(step.request.lease());
                } else {
                    place(line, now);
                }
            }
        }
    }

    /** Removes and returns all queued requests. */
    List<Step> clear() {
        List<Step> left = new ArrayList<>(waiting);
        for (Line line : lines.values()) {
            left.addAll(line.waiting);
            line.waiting.clear();
        }
        urgent.clear();
        patient.clear();
        waiting = 0;
        return left;
    }

    private void place(Line line, long now) {
        if (line.urgent) {
            patient.remove(line);
            urgent.add(line);
        } else if (patient.add(line)) {
            line.readySince = now;
        }
    }

    private boolean patientAreDue(long now) {
        return !patient.isEmpty() && laneForPatient()
                && (patient.size() >= limits.batch() || now - patient.getFirst().readySince >= window);
    }

    private boolean laneForPatient() {
        return busyLanes < limits.lanes() && lanesWithPatient < Math.max(1, limits.lanes() - 1);
    }

    private void fill(List<Step> batch, Set<Line> ready) {
        for (Iterator<Line> each = ready.iterator(); each.hasNext() && batch.size() < limits.batch();) {
            Line line = each.next();
            each.remove();
            // Steps in one batch are carried out in order, so a whole line may leave at once.
            while (!line.waiting.isEmpty() && batch.size() < limits.batch()) {
                batch.add(line.waiting.removeFirst());
                line.underWay++;
            }
            line.urgent &= !line.waiting.isEmpty();
        }
    }

    /**
     * Requests that are sent together. {@code withPatient} tells whether they include renewals that could have waited.
     */
    record Batch(List<Step> steps, boolean withPatient) {}

    /** The queued and in-flight requests of one lease. */
    private static final class Line {
        final ArrayDeque<Step> waiting = new ArrayDeque<>(2);
        int underWay;
        boolean urgent;
        long readySince;
    }

    /** A request and the future of its response. */
    static final class Step {
        final LeaseRequest request;
        final CompletableFuture<LeaseAnswer> caller = new CompletableFuture<>();
        private final Line line;
        private @Nullable List<CompletableFuture<LeaseAnswer>> others;

        private Step(LeaseRequest request, Line line) {
            this.request = request;
            this.line = line;
        }

        private CompletableFuture<LeaseAnswer> join() {
            if (others == null) {
                others = new ArrayList<>(2);
            }
            CompletableFuture<LeaseAnswer> other = new CompletableFuture<>();
            others.add(other);
            return other;
        }

        void answer(LeaseAnswer answer) {
            caller.complete(answer);
            if (others != null) {
                others.forEach(other -> other.complete(answer));
            }
        }

        void fail(Throwable failure) {
            caller.completeExceptionally(failure);
            if (others != null) {
                others.forEach(other -> other.completeExceptionally(failure));
            }
        }
    }
}
