package dev.highlander.guard.agent;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Runs the agent of one pod in a JVM of its own. */
final class OwnProcess {
    private final Duration lease;
    private final TimeSource time;
    private final InstantSource clock;
    private final HeapTrimmer heap = new HeapTrimmer();
    private boolean warmedUp;

    private OwnProcess(Duration lease, TimeSource time, InstantSource clock) {
        this.lease = lease;
        this.time = time;
        this.clock = clock;
    }

    static void run(Map<String, String> environment, Optional<LeaseStore> shared, TimeSource time, InstantSource clock)
            throws IOException, InterruptedException {
        OwnProcess process = new OwnProcess(PodAgent.leaseDuration(environment), time, clock);
        PodAgent agent = new PodAgent(environment, shared, process, time, clock);
        Runtime.getRuntime().addShutdownHook(new Thread(agent::terminateAndWait, "shutdown"));
        agent.run();
    }

    /** The agent may not go on renewing without one of its threads, so an error in it ends the JVM. */
    void start(String name, Runnable task) {
        Thread.ofPlatform().daemon().name(name).uncaughtExceptionHandler(this::halt).start(task);
    }

    /** Work for the whole JVM, which the agent repeats whenever it has read its pod. */
    void upkeep() throws IOException {
        if (!warmedUp) {
            warmedUp = true;
            WarmUp.run(lease, time, clock);
        }
        heap.trim();
    }

    /** The watchdog starts another agent. */
    private void halt(Thread thread, Throwable error) {
        try {
            log("the agent exits thread=" + thread.getName() + " error=\"" + RepeatedTask.describe(error) + "\"");
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    void log(String line) {
        System.err.println(clock.instant() + " " + line);
    }
}
