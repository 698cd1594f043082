package dev.highlander.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Sends one request after the other to a Service until it is closed, and records the responses. */
final class ServiceClient implements AutoCloseable {
    private static final long PAUSE_MILLIS = 100;

    private final List<Response> responses = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("service-client").factory());

    private record Response(long epoch, long nanos) {}

    ServiceClient(EpochService service) {
        var _ = thread.scheduleWithFixedDelay(
                () -> service.request().ifPresent(epoch -> responses.add(new Response(epoch, System.nanoTime()))), 0,
                PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    int responses() {
        return responses.size();
    }

    /** The epochs in the order of the responses, without immediate repetitions. */
    List<Long> epochs() {
        List<Long> epochs = new ArrayList<>();
        for (Response response : responses) {
            if (epochs.isEmpty() || epochs.getLast() != response.epoch) {
                epochs.add(response.epoch);
            }
        }
        return epochs;
    }

    /** The longest time between two responses. */
    Duration longestGap() {
        long longest = 0;
        for (int i = 1; i < responses.size(); i++) {
            longest = Math.max(longest, responses.get(i).nanos - responses.get(i - 1).nanos);
        }
        return Duration.ofNanos(longest);
    }

    @Override
    public void close() {
        thread.close();
    }
}
