package dev.highlander.sharding.simulator;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.ShardStore;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine. Its clock drifts by up to 0.4%, and it can be paused. Its connection to the API server can be
 * partitioned, delay or lose responses, or deliver a write long after the sender timed out.
 */
final class SimulatedMachine implements TimeSource, ShardStore {
    private static final Duration SLOWEST_EVENT = Duration.ofMillis(40);
    private static final Duration LATEST_WRITE = Duration.ofSeconds(20);

    private final EventQueue events;
    private final SimulatedApiServer server;
    private final Random chance;
    private final double speed;
    private final long origin;
    private final Consumer<SimulatedApiServer.Change> watcher;
    private long pausedUntil;
    private boolean cut;
    private boolean dead;
    private long told;
    /** One write in this many is delayed and loses its response; 0 for none. */
    private int strayOdds;
    private Duration responseDelay = Duration.ZERO;
    private Runnable onInterrupt = () -> {};

    /**
     * Creates a machine with its own clock and watch.
     *
     * @param heard receives watch events, delayed but in order; none during a partition
     */
    SimulatedMachine(EventQueue events, SimulatedApiServer server, Random chance,
            Consumer<SimulatedApiServer.Change> heard) {
        this.events = events;
        this.server = server;
        this.chance = chance;
        this.speed = 1 + (chance.nextDouble() - 0.5) * 0.008;
        this.origin = chance.nextLong();
        this.watcher = change -> {
            if (!cut) {
                told = Math.max(told, events.now()) + chance.nextLong(SLOWEST_EVENT.toNanos());
                long at = told;
                events.at(at, () -> run(() -> heard.accept(change)));
            }
        };
        server.watch(watcher);
    }

    /** Runs an action now, or after the current pause. Does nothing if the machine has died. */
    void run(Runnable action) {
        if (dead) {
            return;
        }
        if (isPaused()) {
            events.at(pausedUntil, () -> run(action));
        } else {
            action.run();
            noticeInterrupt();
        }
    }

    /** All tasks share the simulation's thread, so an interrupt belongs to the machine that has just acted. */
    private void noticeInterrupt() {
        if (Thread.interrupted()) {
            onInterrupt.run();
        }
    }

    void onInterrupt(Runnable action) {
        onInterrupt = action;
    }

    /** The next write takes effect at once, but its caller waits this long. */
    void delayNextResponse(Duration delay) {
        responseDelay = delay;
    }

    boolean isPaused() {
        return events.now() < pausedUntil;
    }

    boolean isDead() {
        return dead;
    }

    boolean isCut() {
        return cut;
    }

    void pause(Duration length) {
        pausedUntil = Math.max(pausedUntil, events.now() + length.toNanos());
    }

    void cut(boolean now) {
        cut = now;
    }

    void stray(int odds) {
        strayOdds = odds;
    }

    void endDelays() {
        strayOdds = 0;
        responseDelay = Duration.ZERO;
    }

    void die() {
        dead = true;
        server.unwatch(watcher);
    }

    @Override
    public long nanos() {
        return origin + (long) (events.now() * speed);
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        boolean[] cancelled = new boolean[1];
        // Rounded up, because a timer never fires early.
        events.after(Duration.ofNanos((long) (delay.toNanos() / speed) + 2), () -> run(() -> {
            if (!cancelled[0]) {
                action.run();
            }
        }));
        return () -> cancelled[0] = true;
    }

    @Override
    public long term() {
        return read(server::term);
    }

    @Override
    public List<ShardInstance> list() {
        return read(server::list);
    }

    @Override
    public @Nullable ShardInstance get(String name) {
        reach();
        return server.get(name);
    }

    @Override
    public ShardInstance create(ShardInstance shard) {
        return write(() -> server.create(shard));
    }

    @Override
    public ShardInstance update(ShardInstance shard) {
        return write(() -> server.update(shard, false));
    }

    @Override
    public ShardInstance updateStatus(ShardInstance shard) {
        return write(() -> server.update(shard, true));
    }

    @Override
    public void delete(ShardInstance shard) {
        reach();
        server.delete(shard);
    }

    private void reach() {
        if (cut) {
            throw new KubernetesClientException("the API server does not answer");
        }
    }

    private <T> T read(Supplier<T> request) {
        reach();
        return request.get();
    }

    private ShardInstance write(Supplier<ShardInstance> request) {
        reach();
        if (strayOdds > 0 && chance.nextInt(strayOdds) == 0) {
            events.after(Duration.ofNanos(chance.nextLong(LATEST_WRITE.toNanos())), () -> {
                try {
                    ShardInstance ignored = request.get();
                } catch (KubernetesClientException ignored) {
                    // The sender has already timed out.
                }
            });
            throw new KubernetesClientException("no answer within the time that it was given");
        }
        ShardInstance response = request.get();
        if (responseDelay.isPositive() && events.mayBlock()) {
            awaitResponse();
        }
        return response;
    }

    private void awaitResponse() {
        noticeInterrupt();
        events.block(events.now() + responseDelay.toNanos());
        responseDelay = Duration.ZERO;
        while (isPaused()) {
            events.block(pausedUntil);
        }
        if (dead) {
            throw new KubernetesClientException("the process died before the response");
        }
    }
}
