package dev.highlander.app.shards;

import dev.highlander.app.cli.UserError;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Waits for an operation, and prints its progress whenever that changes. */
final class Progress {
    private static final Duration PERIOD = Duration.ofMillis(300);

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "5m", description = "How long to wait, such as 30s or 5m; 0 does not wait. The operation continues either way. Default: ${DEFAULT-VALUE}.")
    String timeout = "5m";

    /**
     * The state of the operation.
     *
     * @param text a one-line description
     */
    record State(String text, boolean done) {}

    /** Whether the command should wait. */
    boolean isWanted() {
        return !longest().isZero();
    }

    private Duration longest() {
        if (timeout.equals("0")) {
            return Duration.ZERO;
        }
        try {
            return Duration.parse("PT" + timeout);
        } catch (java.time.format.DateTimeParseException e) {
            throw new UserError("--timeout " + timeout + ": expected a duration such as 30s or 5m, or 0");
        }
    }

    /** Validates the timeout, before anything is changed. */
    void check() {
        longest();
    }

    /**
     * Polls until the operation is done or the timeout has passed.
     *
     * @return whether it is done
     */
    boolean follow(Supplier<State> poll, Consumer<String> report) throws InterruptedException {
        long begin = System.nanoTime();
        String last = "";
        while (true) {
            State now = poll(poll);
            if (now != null && !now.text().equals(last)) {
                last = now.text();
                report.accept(last);
            }
            if (now != null && now.done()) {
                return true;
            }
            if (System.nanoTime() - begin >= longest().toNanos()) {
                return false;
            }
            Thread.sleep(PERIOD);
        }
    }

    /** Returns null after a transient API error, so that the next poll retries. */
    private static @Nullable State poll(Supplier<State> poll) {
        try {
            return poll.get();
        } catch (KubernetesClientException e) {
            if (e.getCode() >= 400 && e.getCode() < 500) {
                throw e;
            }
            return null;
        }
    }
}
