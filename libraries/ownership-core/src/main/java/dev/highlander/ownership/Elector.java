package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Competes for one lease, renews it, and notifies a listener when it is gained and lost.
 *
 * <pre>{@code
 * try (var elector = Elector.start(ElectorConfig.of("tenant/default", "node-a"), store, time, listener)) {
 *     Ownership ownership = elector.await();
 *     ownership.runWithin(Duration.ofSeconds(1), () -> database.write(value, ownership.epoch()));
 * }
 * }</pre>
 *
 * <p>It has no thread of its own; it runs on the time source's timer, the store's threads and the listeners' executor.
 * Thread-safe.
 */
public final class Elector implements AutoCloseable {
    private static final Duration TROUBLE_LOG_INTERVAL = Duration.ofMinutes(1);

    private final ElectorConfig config;
    private final ElectorContext context;
    private final Logger log;
    private final Announcer announcer;
    private final long origin;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock.
    private final ElectorCore core;
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>(4);
    private boolean performing;
    private long armedAt = Agenda.NEVER;
    private TimeSource.Cancellable timer = () -> {};
    private LeaseStore.Subscription subscription = () -> {};
    private CompletableFuture<Ownership> nextGain = new CompletableFuture<>();
    private CompletableFuture<Void> handOver = CompletableFuture.completedFuture(null);
    private long gains;
    private long losses;
    private long troubleQuietUntil;

    /** Written under the lock. */
    private volatile @Nullable Ownership ownership;

    private Elector(ElectorRules rules, ElectorContext context, OwnershipListener listener) {
        this.config = rules.config();
        this.context = context;
        this.log = context.log();
        this.announcer = new Announcer(config, listener, context,
                rules.triesOnce() ? Level.DEBUG : Level.INFO);
        this.origin = context.time().nanos();
        this.core = new ElectorCore(rules);
    }

    /**
     * Starts an elector with the {@linkplain ElectorContext#of default context}: no fence, and listeners on platform
     * threads.
     */
    public static Elector start(ElectorConfig config, LeaseStore store, TimeSource time, OwnershipListener listener) {
        return start(config, ElectorContext.of(store, time), listener);
    }

    /**
     * Starts an elector.
     *
     * @param config the lease, the holder's name and the timing
     * @param context the store, clock and fence, which must outlive the elector
     * @param listener notified of every gain and loss
     */
    public static Elector start(ElectorConfig config, ElectorContext context, OwnershipListener listener) {
        return start(new ElectorRules(config, new SplittableRandom(context.random().nextLong())), context, listener);
    }

    /**
     * Runs a task on its own thread whenever this process holds the lease, and interrupts it when the lease is lost.
     * When the task returns while it holds the lease, the elector stops. If it ends in any other way, the lease is
     * handed over and this process stays a candidate. The context's listener executor is not used, so the interrupt
     * does not wait for it.
     *
     * @param config the lease, the holder's name and the timing
     * @param context the store, clock and fence, which must outlive the elector
     * @return the elector, to be closed
     */
    public static Elector runWhileOwner(ElectorConfig config, ElectorContext context, OwnedTask task) {
        TaskRunner runner = new TaskRunner(task, context.log());
        Elector elector = start(config, context.withListenerExecutor(ElectorContext.LISTENER_THREADS), runner);
        runner.attach(elector);
        return elector;
    }

    static Elector start(ElectorRules rules, ElectorContext context, OwnershipListener listener) {
        Elector elector = new Elector(rules, context, listener);
        if (!rules.triesOnce()) {
            elector.subscribe();
        }
        elector.announcer.started();
        elector.step(new Input.Start());
        return elector;
    }

    /** Returns the current ownership, if any. It may end at once, so check {@link Ownership#isHeld} before acting. */
    public Optional<Ownership> ownership() {
        Ownership held = ownership;
        return held != null && held.isHeld() ? Optional.of(held) : Optional.empty();
    }

    /** Returns whether this process is the owner at this instant. */
    public boolean isOwner() {
        return ownership().isPresent();
    }

    /**
     * Waits until this process is the owner.
     *
     * @throws InterruptedException if interrupted; the elector remains a candidate
     * @throws IllegalStateException if the elector is closed
     */
    public Ownership await() throws InterruptedException {
        while (true) {
            Optional<Ownership> held = ownership();
            if (held.isPresent()) {
                return held.get();
            }
            try {
                nextGain().get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("lease " + config.lease() + ": the elector is closed", e);
            }
        }
    }

    /**
     * Waits until this process is the owner, with a timeout.
     *
     * @param longest the timeout, by the system clock
     * @return the ownership, or empty after the timeout
     * @throws InterruptedException if interrupted; the elector remains a candidate
     * @throws IllegalStateException if the elector is closed
     */
    public Optional<Ownership> await(Duration longest) throws InterruptedException {
        long start = context.time().nanos();
        try {
            while (true) {
                CompletableFuture<Ownership> next = nextGain();
                Optional<Ownership> held = ownership();
                if (held.isPresent()) {
                    return held;
                }
                Duration left = longest.minus(context.time().since(start));
                next.get(Math.max(0, left.toNanos()), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("lease " + config.lease() + ": the elector is closed", e);
        }
    }

    /** Returns a snapshot of the elector's state. */
    public ElectorStatus status() {
        lock.lock();
        try {
            Findings findings = core.findings();
            return new ElectorStatus(core.state(), ownership, findings.lease, findings.trouble, findings.regression,
                    gains, losses,
                    findings.failures);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Releases the lease to any other candidate, and stays a candidate. Does nothing if this process is not the holder.
     *
     * @return completes when the lease is released, or was lost in the meantime
     */
    public CompletionStage<Void> handOver() {
        return release(null);
    }

    /**
     * Releases the lease, and reserves it briefly for one successor.
     *
     * @param successor the configured name of the holder that is to be next
     * @return completes when the lease is released, or was lost in the meantime
     */
    public CompletionStage<Void> handOver(String successor) {
        return release(successor);
    }

    /**
     * Releases the lease and leaves the election, without blocking.
     *
     * @return completes when the elector has stopped
     */
    public CompletionStage<Void> stop() {
        step(() -> new Input.Stop(closeHeld()));
        return stopped.copy();
    }

    /** Completes when the elector has stopped, whoever stopped it. */
    public CompletionStage<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Releases the lease and leaves the election. It waits for the listener, for running actions and for the release,
     * each within its timeout. An interrupt ends only the wait. Idempotent. A listener must call {@link #stop} instead,
     * or it would wait for itself.
     */
    @Override
    public void close() {
        CompletionStage<Void> stopping = stop();
        Duration longest = closingTime();
        try {
            stopping.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            log.warn("lease={} holder={} event=close-unfinished after={} expected=released", config.lease(),
                    config.holder(),
                    longest, e);
        }
    }

    boolean hasStopped() {
        return stopped.isDone();
    }

    /** Returns how long closing waits at most. */
    Duration closingTime() {
        Duration work = config.drain().compareTo(config.ttl()) > 0 ? config.drain() : config.ttl();
        return work.plus(config.renewal()).plusSeconds(1);
    }

    private void subscribe() {
        LeaseStore.Subscription changes = context.store().changes(List.of(config.lease()),
                ignored -> step(new Input.Woken()));
        lock.lock();
        try {
            subscription = changes;
        } finally {
            lock.unlock();
        }
    }

    private CompletionStage<Void> release(@Nullable String successor) {
        step(() -> new Input.HandOver(successor, closeHeld()));
        lock.lock();
        try {
            if (core.state() == ElectorState.RELEASING && handOver.isDone()) {
                handOver = new CompletableFuture<>();
            }
            return handOver.copy();
        } finally {
            lock.unlock();
        }
    }

    /** Hands the lease over, if it is still held under this claim. */
    private void resign(HolderId claim) {
        step(() -> {
            Ownership held = ownership;
            return held != null && held.holder().equals(claim)
                    ? new Input.HandOver(null, closeHeld())
                    : new Input.Tick();
        });
    }

    /**
     * Rejects new actions, and returns the time by which the running ones should have finished. The caller holds the
     * lock.
     */
    private long closeHeld() {
        Ownership held = ownership;
        return held == null ? 0 : held.close() - origin;
    }

    private CompletableFuture<Ownership> nextGain() {
        lock.lock();
        try {
            return nextGain;
        } finally {
            lock.unlock();
        }
    }

    private long now() {
        return context.time().nanos() - origin;
    }

    private void step(Input input) {
        step(() -> input);
    }

    /**
     * Passes an input to the state machine and executes the resulting effects, unless another thread is already
     * executing effects.
     */
    private void step(Supplier<Input> input) {
        lock.lock();
        try {
            for (Effect effect : core.on(input.get(), now())) {
                pending.addLast(prepare(effect));
            }
            refresh();
            logTrouble();
            arm();
            if (performing || pending.isEmpty()) {
                return;
            }
            performing = true;
        } finally {
            lock.unlock();
        }
        perform();
    }

    /**
     * Applies an effect's state changes under the lock, and returns the rest of its work, to be run without the lock.
     */
    private Runnable prepare(Effect effect) {
        return switch (effect) {
            case Effect.Send(long call, LeaseRequest request) -> () -> send(call, request);
            case Effect.Raise(HolderId holder, Epoch epoch) -> () -> raise(holder, epoch);
            case Effect.Gain(HolderId holder, Epoch epoch) -> {
                gains++;
                Ownership gained = new Ownership(config.lease(), holder, epoch, origin + core.deadline(),
                        context.time(),
                        () -> step(new Input.Tick()), seen -> step(new Input.Refused(seen)), () -> resign(holder));
                ownership = gained;
                CompletableFuture<Ownership> waiting = nextGain;
                yield () -> {
                    announcer.gained(gained);
                    waiting.complete(gained);
                };
            }
            case Effect.Lose(Loss loss) -> {
                losses++;
                Ownership lost = held();
                lost.close();
                nextGain = new CompletableFuture<>();
                yield () -> announcer.lost(lost, loss, () -> {
                    step(new Input.Told(lost.holder()));
                    lost.whenIdle(() -> step(new Input.Drained(lost.holder())));
                });
            }
            case Effect.Degrade(String reason) -> {
                Ownership held = held();
                yield () -> announcer.degraded(held, reason);
            }
            case Effect.Recover ignored -> {
                Ownership held = held();
                yield () -> announcer.recovered(held);
            }
            case Effect.Regress(EpochRegression regression) -> () -> announcer.regressed(regression);
            case Effect.Stopped ignored -> {
                CompletableFuture<Ownership> waiting = nextGain;
                yield () -> stopped(waiting);
            }
        };
    }

    /** Updates the ownership and any pending hand-over from the state machine. */
    private void refresh() {
        if (core.state() != ElectorState.RELEASING && !handOver.isDone()) {
            CompletableFuture<Void> over = handOver;
            pending.addLast(() -> over.complete(null));
        }
        Ownership held = ownership;
        if (held == null) {
            return;
        }
        if (core.leaseStands()) {
            held.prolong(origin + core.deadline());
        } else {
            held.end();
            ownership = null;
        }
    }

    /** A candidate that can reach neither store nor target would otherwise wait in silence. An owner's trouble is announced as degraded. */
    private void logTrouble() {
        String trouble = core.findings().trouble;
        if (trouble != null && core.state() != ElectorState.DEGRADED && now() >= troubleQuietUntil) {
            troubleQuietUntil = now() + TROUBLE_LOG_INTERVAL.toNanos();
            ElectorState state = core.state();
            pending.addLast(() -> announcer.troubled(state, trouble));
        }
    }

    private void perform() {
        while (true) {
            Runnable task;
            lock.lock();
            try {
                if (pending.isEmpty()) {
                    performing = false;
                    return;
                }
                task = pending.removeFirst();
            } finally {
                lock.unlock();
            }
            announcer.guarded("effect", task);
        }
    }

    private void send(long call, LeaseRequest request) {
        CompletionStage<LeaseAnswer> answer;
        try {
            answer = context.store().submit(request);
        } catch (RuntimeException e) {
            // A store that refuses at once has failed like one that refuses later.
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((heard, failure) -> step(failure == null
                ? new Input.Answered(call, heard)
                : new Input.Failed(call, reason(failure))));
    }

    private void raise(HolderId holder, Epoch epoch) {
        CompletionStage<Fence.Answer> answer;
        try {
            answer = context.fence().raise(config.lease(), holder, epoch);
        } catch (RuntimeException e) {
            // A fence that refuses at once has failed like one that refuses later.
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((heard, failure) -> step(failure == null
                ? new Input.Raised(holder, heard)
                : new Input.RaiseFailed(holder, reason(failure))));
    }

    private void stopped(CompletableFuture<Ownership> waiting) {
        lock.lock();
        try {
            timer.cancel();
        } finally {
            lock.unlock();
        }
        subscription.close();
        waiting.completeExceptionally(new IllegalStateException("closed"));
        announcer.stopped();
        stopped.complete(null);
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    private Ownership held() {
        Ownership held = ownership;
        if (held == null) {
            throw new IllegalStateException("lease " + config.lease() + ": nothing is held in state " + core.state());
        }
        return held;
    }

    /** Sets the timer, unless it is already set to fire earlier. */
    private void arm() {
        long wakeAt = core.wakeAt();
        if (wakeAt < armedAt) {
            timer.cancel();
            armedAt = wakeAt;
            timer = context.time().after(Duration.ofNanos(wakeAt - now()), this::tick);
        }
    }

    private void tick() {
        lock.lock();
        try {
            armedAt = Agenda.NEVER;
        } finally {
            lock.unlock();
        }
        step(new Input.Tick());
    }
}
