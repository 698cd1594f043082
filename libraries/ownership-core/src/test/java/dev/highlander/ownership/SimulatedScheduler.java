package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One process of {@link SchedulerSimulationTest}: the real {@link LeaseManager} on one thread, behind a network, and able to pause or crash. */
final class SimulatedScheduler implements TimeSource, LeaseStore {
    private final TimeSource world;
    private final Supplier<LeaseStore> server;
    private final SplittableRandom random;
    private final LeaseManager leases;
    private final List<Runnable> deferred = new ArrayList<>();
    private boolean paused;
    private boolean crashed;

    SimulatedScheduler(String name, TimeSource world, Supplier<LeaseStore> server, SplittableRandom random,
            Duration ttl) {
        this.world = world;
        this.server = server;
        this.random = random;
        this.leases = LeaseManager.over(this, this).as(name).with(config -> config.ttl(ttl))
                .within(context -> context.withRandom(random).withListenerExecutor(task -> after(Duration.ZERO, task)))
                .open();
    }

    RunAttempt attempt(Instant scheduled, boolean repeatAbandoned) {
        return leases.runAttempt("job", scheduled,
                repeatAbandoned ? OptionalInt.of(RunRepeats.MOST) : OptionalInt.empty());
    }

    void pause(Duration length) {
        paused = true;
        world.after(length, () -> {
            paused = false;
            List<Runnable> late = List.copyOf(deferred);
            deferred.clear();
            late.forEach(this::execute);
        });
    }

    void crash() {
        crashed = true;
    }

    @Override
    public long nanos() {
        return world.nanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        return world.after(delay, () -> execute(action));
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        CompletableFuture<List<LeaseAnswer>> response = new CompletableFuture<>();
        world.after(latency(),
                () -> server.get().submit(batch).thenAccept(found -> after(latency(), () -> response.complete(found))));
        return response;
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        throw new UnsupportedOperationException("single attempts do not subscribe");
    }

    @Override
    public void close() {}

    private Duration latency() {
        return Duration.ofNanos(random.nextLong(100_000, 5_000_000));
    }

    private void execute(Runnable action) {
        if (paused) {
            deferred.add(action);
        } else if (!crashed) {
            action.run();
        }
    }
}
