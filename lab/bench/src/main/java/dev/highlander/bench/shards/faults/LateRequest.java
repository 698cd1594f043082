package dev.highlander.bench.shards.faults;

import com.sun.net.httpserver.Headers;
import dev.highlander.ownership.fence.HttpFence;
import dev.highlander.ownership.fence.HttpFenceGate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replays a request of a slot's previous owner to the fence. A paused worker seldom has one in flight, so a pause alone
 * does not exercise the fence. Thread-safe.
 */
final class LateRequest {
    private final HttpFenceGate gate;
    private final Map<String, Headers> newestByLease = new HashMap<>();
    private final Map<String, Headers> supersededByWorker = new HashMap<>();

    LateRequest(HttpFenceGate gate) {
        this.gate = gate;
    }

    /** Records a request that the fence has admitted. */
    synchronized void record(Headers request) {
        Headers previous = newestByLease.put(String.valueOf(request.getFirst(HttpFence.LEASE)), request);
        if (previous != null && epoch(previous) < epoch(request)) {
            supersededByWorker.put(String.valueOf(previous.getFirst(HttpFence.HOLDER)), previous);
        }
    }

    /** Replays a superseded request of this worker, and returns a violation if the fence admits it. */
    synchronized List<String> replay(String worker, Consumer<String> progress) {
        Headers request = supersededByWorker.get(worker);
        if (request == null) {
            progress.accept("  no request of " + worker + " was superseded, so the fence is not tested");
            return List.of();
        }
        String subject = "a replayed request of " + worker + " with its old epoch " + epoch(request);
        if (gate.admit(request::getFirst).admitted()) {
            return List.of("the fence admitted " + subject);
        }
        progress.accept("  the fence rejects " + subject);
        return List.of();
    }

    private static long epoch(Headers request) {
        return Long.parseLong(String.valueOf(request.getFirst(HttpFence.EPOCH)));
    }
}
