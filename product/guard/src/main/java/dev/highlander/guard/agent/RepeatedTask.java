package dev.highlander.guard.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Work that an agent repeats beside its renewals. A step that fails stops neither the later steps nor the next turn. */
final class RepeatedTask {
    private final String what;
    private final List<Step> steps;
    private final Consumer<String> log;
    private boolean failing;

    interface Step {
        void run() throws IOException;
    }

    /** {@code what} completes the sentence "cannot …". */
    RepeatedTask(String what, Consumer<String> log, Step... steps) {
        this.what = what;
        this.steps = List.of(steps);
        this.log = log;
    }

    /** Takes a turn after each period, or sooner when woken, for as long as the agent lives. */
    void start(OwnProcess process, String thread, Semaphore wakeUp, Duration period) {
        start(process, thread, wakeUp, () -> period);
    }

    /** The same with a period that is asked for after each turn. */
    void start(OwnProcess process, String thread, Semaphore wakeUp, Supplier<Duration> period) {
        process.start(thread, () -> {
            while (true) {
                runOnce();
                try {
                    sleep(wakeUp, period.get());
                } catch (InterruptedException _) {
                    return; // nothing interrupts these threads
                }
            }
        });
    }

    /** Logs the failures of the first of several turns in a row that fail. */
    void runOnce() {
        boolean failed = false;
        for (Step step : steps) {
            try {
                step.run();
            } catch (IOException | RuntimeException e) {
                failed = true;
                if (!failing) {
                    log.accept("cannot " + what + " error=\"" + describe(e) + "\"");
                }
            }
        }
        failing = failed;
    }

    static void sleep(Semaphore wakeUp, Duration longest) throws InterruptedException {
        if (wakeUp.tryAcquire(longest.toNanos(), TimeUnit.NANOSECONDS)) {
            wakeUp.drainPermits();
        }
    }

    static String describe(Throwable failure) {
        return failure instanceof IOException
                ? String.valueOf(failure.getMessage())
                : failure + " at " + Arrays.stream(failure.getStackTrace()).limit(5).toList();
    }
}
