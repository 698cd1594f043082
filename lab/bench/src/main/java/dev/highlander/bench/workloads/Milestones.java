package dev.highlander.bench.workloads;

import dev.highlander.bench.load.LoadException;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A listener for waiting until a controller has created, started, adopted or verified all workloads. */
final class Milestones implements WorkloadListener {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final int workloads;
    private final CountDownLatch created;
    private final CountDownLatch started;
    private final CountDownLatch adopted;
    private final CompletableFuture<Duration> verified = new CompletableFuture<>();

    Milestones(int workloads) {
        this.workloads = workloads;
        this.created = new CountDownLatch(workloads);
        this.started = new CountDownLatch(workloads);
        this.adopted = new CountDownLatch(workloads);
    }

    @Override
    public void wrote(WorkloadKey key, String operation) {
        switch (operation) {
            case "create" -> created.countDown();
            case "adopt" -> adopted.countDown();
            default -> {
            }
        }
    }

    @Override
    public void started(WorkloadKey key, Duration time) {
        started.countDown();
    }

    @Override
    public void verified(int all, int troubled, Duration time) {
        verified.complete(time);
    }

    /** Waits until a new leader has verified every workload, and returns how long that took. */
    Duration awaitVerified() {
        return verified.join();
    }

    void awaitCreated() throws LoadException, InterruptedException {
        await(created, "created");
    }

    void awaitStarted() throws LoadException, InterruptedException {
        await(started, "running");
    }

    void awaitAdopted() throws LoadException, InterruptedException {
        await(adopted, "taken over");
    }

    private void await(CountDownLatch all, String what) throws LoadException, InterruptedException {
        if (!all.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new LoadException(
                    "%s of %s workloads are %s after %s s".formatted(workloads - all.getCount(), workloads,
                            what, TIMEOUT.toSeconds()),
                    null);
        }
    }
}
