package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.Planner.Verdict;
import dev.highlander.controlplane.scheduler.PodQueue.Attempt;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds pending pods to nodes, like kube-scheduler.
 *
 * <p>One thread schedules pods in sequence from informer state. Bindings and status updates run on a bounded number of
 * virtual threads. A pod is assumed on its node from the decision on, and forgotten if its binding fails. Schedulers
 * with different names may run together. Two with the same name never bind a pod twice, but can overcommit a node, so
 * use leader election.
 */
public final class Scheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(5);
    private static final int CONFLICT = 409;
    /** The longest wait of {@link #startBeside} for its node. */
    static final Duration NODE_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> ABSENCE_TAINTS = Set.of("node.kubernetes.io/not-ready",
            "node.kubernetes.io/unreachable");

    private final TimeSource time;
    private final Settings settings;
    private final SchedulerInformers feed;
    private final PodUpdater podUpdater;
    private final VolumeWriter volumes;
    private final Semaphore slots;
    private final Thread thread;
    /** Open once the scheduler waits for no node any more. */
    private final CountDownLatch nodeAwaited = new CountDownLatch(1);
    /** Updates that have yet to be applied to the planner, in order. */
    private final Queue<ObjLongConsumer<Planner>> pendingUpdates = new ConcurrentLinkedQueue<>();
    /**
     * While set, informers only enqueue updates instead of waiting for the lock. The scheduling thread applies them
     * afterwards.
     */
    private volatile boolean deciding;

    /** Fair, so that a busy scheduling thread cannot starve informer updates. */
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition workAvailable = lock.newCondition();
    // The fields below are guarded by the lock.
    private final Planner planner;
    private boolean closed;
    private TimeSource.@Nullable Cancellable timer;
    private long timerDue;
    private long placed;
    private long refused;
    private long evicted;
    private long failedBindings;
    private long decisionNanos;

    /**
     * The scheduler's settings.
     *
     * @param names the {@code schedulerName} values to serve, at least one
     * @param requests the maximum number of concurrent bindings and status updates, at least 1
     */
    public record Settings(Set<String> names, int requests) {
        /** {@code default-scheduler} with 32 requests at once. */
        public static final Settings DEFAULT = named("default-scheduler");

        public Settings {
            names = Set.copyOf(names);
            if (names.isEmpty() || requests < 1) {
                throw new IllegalArgumentException("a scheduler with names " + names + " and " + requests
                        + " requests at once: expected at least one of each");
            }
        }

        /** A scheduler of these names with 32 requests at once. */
        public static Settings named(String... names) {
            return new Settings(Set.of(names), 32);
        }
    }

    /**
     * The scheduler's counters and queue sizes.
     *
     * @param placed successful scheduling attempts
     * @param refused attempts that found the pod unschedulable
     * @param evicted preemption victims
     * @param failedBindings failed bindings
     * @param deciding the total time spent on scheduling decisions
     * @param active pods in the active queue
     * @param backingOff pods in backoff
     * @param stuck unschedulable pods
     * @param gated pods with scheduling gates
     */
    public record Metrics(long placed, long refused, long evicted, long failedBindings, Duration deciding, int active,
            int backingOff, int stuck, int gated) {}

    private Scheduler(KubernetesClient client, Settings settings, Predicate<Node> awaited, TimeSource time,
            InstantSource clock) {
        this.time = time;
        this.settings = settings;
        this.planner = new Planner(settings.names(), new SplittableRandom(), time.nanos());
        this.podUpdater = new PodUpdater(client, settings.names(), time, clock);
        this.volumes = new VolumeWriter(client);
        this.slots = new Semaphore(settings.requests());
        this.feed = new SchedulerInformers(client, this::tell, node -> {
            if (awaited.test(node)) {
                nodeAwaited.countDown();
            }
        }, time);
        this.thread = Thread.ofVirtual().name("scheduler").unstarted(this::run);
    }

    /**
     * Starts a scheduler. It begins scheduling once its caches have synced.
     *
     * @param client must outlive the scheduler
     * @param time the monotonic clock for backoff
     * @param clock the wall clock for conditions and events
     */
    public static Scheduler start(KubernetesClient client, Settings settings, TimeSource time, InstantSource clock) {
        Scheduler scheduler = new Scheduler(client, settings, _ -> false, time, clock);
        scheduler.nodeAwaited.countDown();
        scheduler.thread.start();
        return scheduler;
    }

    /**
     * Starts a scheduler together with a node. That node is not ready for a moment, and its first pods would be reported as
     * unschedulable. So scheduling begins once the node is ready and has lost its taint, or after {@link #NODE_TIMEOUT}.
     */
    public static Scheduler startBeside(String nodeName, KubernetesClient client, Settings settings, TimeSource time,
            InstantSource clock) {
        Scheduler scheduler = new Scheduler(client, settings,
                node -> node.getMetadata().getName().equals(nodeName) && hasStarted(node), time, clock);
        time.after(NODE_TIMEOUT, scheduler.nodeAwaited::countDown);
        scheduler.thread.start();
        return scheduler;
    }

    private static boolean hasStarted(Node node) {
        return Readiness.isNodeReady(node)
                && NodeFacts.of(node).taints().stream().noneMatch(taint -> ABSENCE_TAINTS.contains(taint.key()));
    }

    /** Returns a snapshot of the metrics. */
    public Metrics metrics() {
        lock.lock();
        try {
            PodQueue.Counts waiting = planner.waiting();
            return new Metrics(placed, refused, evicted, failedBindings, Duration.ofNanos(decisionNanos),
                    waiting.active(), waiting.backingOff(), waiting.stuck(), waiting.gated());
        } finally {
            lock.unlock();
        }
    }

    /** Stops scheduling, and waits a bounded time for bindings in flight. Idempotent. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            if (timer != null) {
                timer.cancel();
            }
            workAvailable.signalAll();
        } finally {
            lock.unlock();
        }
        nodeAwaited.countDown();
        feed.close();
        try {
            if (!thread.join(SYNC_TIMEOUT) || !slots.tryAcquire(settings.requests(), SYNC_TIMEOUT.toMillis(),
                    TimeUnit.MILLISECONDS)) {
                log.warn("scheduler={} closed with {} requests in flight", settings.names(),
                        settings.requests() - slots.availablePermits());
            } else {
                slots.release(settings.requests());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
        podUpdater.close();
    }

    private void run() {
        try {
            // Scheduling from unsynced caches could overcommit a node whose pods are not known yet.
            while (!feed.awaitSync(Duration.ofMinutes(1))) {
                if (isClosed()) {
                    return;
                }
                log.warn("scheduler={} is still waiting for its informer caches to sync",
                        settings.names());
            }
            nodeAwaited.await();
            while (true) {
                slots.acquire();
                Verdict verdict = decide();
                if (verdict == null) {
                    slots.release();
                    return;
                }
                Thread.ofVirtual().name("scheduler-request").start(() -> carryOut(verdict));
            }
        } catch (InterruptedException _) {
            // Only close() interrupts, after the shutdown timeout.
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for a pod and decides on it; null when closed. */
    private @Nullable Verdict decide() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!closed) {
                long begin = time.nanos();
                Verdict verdict = next(begin);
                long end = time.nanos();
                boolean told = applyUpdates(end);
                if (verdict != null) {
                    count(verdict.choice(), end - begin);
                    return verdict;
                }
                if (!told) {
                    setTimer();
                    workAvailable.await();
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Verdict next(long now) {
        deciding = true;
        try {
            return planner.next(now);
        } finally {
            deciding = false;
        }
    }

    /** Applies the pending updates to the planner. Returns whether there were any. */
    private boolean applyUpdates(long now) {
        boolean any = false;
        for (ObjLongConsumer<Planner> change = pendingUpdates.poll(); change != null; change = pendingUpdates.poll()) {
            any = true;
            try {
                change.accept(planner, now);
            } catch (RuntimeException e) {
                log.error("scheduler={} failed to apply a cluster event", settings.names(), e);
            }
        }
        return any;
    }

    private void count(ScheduleResult choice, long nanos) {
        decisionNanos += nanos;
        switch (choice) {
            case ScheduleResult.Node to -> placed += to.volumes().isEmpty() ? 1 : 0;
            case ScheduleResult.Unschedulable nowhere -> {
                refused++;
                evicted += nowhere.room() instanceof PreemptionResult.Nominated made ? made.victims().size() : 0;
            }
            case ScheduleResult.VolumeBindingFailed _ -> failedBindings++;
        }
    }

    private void setTimer() {
        OptionalLong next = planner.nextDue();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (next.isPresent()) {
            timerDue = next.getAsLong();
            timer = time.after(Duration.ofNanos(Math.max(0, timerDue - time.nanos())), this::wake);
        }
    }

    private void wake() {
        lock.lock();
        try {
            workAvailable.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void carryOut(Verdict verdict) {
        Attempt attempt = verdict.attempt();
        try {
            switch (verdict.choice()) {
                case ScheduleResult.Node(String node, var plan) when plan.isEmpty() ->
                    check(attempt, node, "binding", podUpdater.bind(attempt.pod(), node));
                case ScheduleResult.Node(String node, var plan) ->
                    check(attempt, node, "volumes", volumes.write(plan, node));
                case ScheduleResult.Unschedulable nowhere -> refuse(attempt, nowhere);
                case ScheduleResult.VolumeBindingFailed(String message) ->
                    podUpdater.refused(feed.pod(attempt.pod()), "SchedulerError", message, null);
            }
        } finally {
            slots.release();
        }
    }

    private void refuse(Attempt attempt, ScheduleResult.Unschedulable nowhere) {
        PodFacts pod = attempt.pod();
        switch (nowhere.room()) {
            case PreemptionResult.None _ -> podUpdater.refused(feed.pod(pod), "Unschedulable", nowhere.message(), "");
            case PreemptionResult.Awaited _ ->
                podUpdater.refused(feed.pod(pod), "Unschedulable", nowhere.message(), null);
            case PreemptionResult.Nominated made -> {
                log.info("scheduler={} pod={} priority={} node={} evicts={}", pod.schedulerName(), pod.name(),
                        pod.priority(), made.node(), made.victims().stream().map(PodFacts::name).toList());
                // Nominate first, so that the preemptor is visible by the time a victim is deleted.
                podUpdater.refused(feed.pod(pod), "Unschedulable", nowhere.message(), made.node());
                made.displaced().forEach(podUpdater::displaced);
                made.victims().forEach(victim -> evict(victim, pod, made.node()));
            }
        }
    }

    private void evict(PodFacts victim, PodFacts preemptor, String node) {
        Exception failure = podUpdater.evict(victim, feed.pod(victim), preemptor, node);
        if (failure != null) {
            log.warn("scheduler={} pod={} node={} cannot be evicted: {}", preemptor.schedulerName(), victim.name(),
                    node, failure.toString());
            tell((known, now) -> known.evictionFailed(preemptor, victim, now));
        }
    }

    private void check(Attempt attempt, String node, String what, @Nullable Exception failure) {
        if (failure == null) {
            return;
        }
        PodFacts pod = attempt.pod();
        Pod shown = feed.pod(pod);
        if (failure instanceof KubernetesClientException refused && refused.getCode() == CONFLICT) {
            // Another scheduler of this name was faster, or the pod has gone.
            log.info("scheduler={} pod={} node={} {} refused: {}", pod.schedulerName(), pod.name(), node, what,
                    refused.getStatus() == null ? refused.getMessage() : refused.getStatus().getMessage());
        } else {
            log.warn("scheduler={} pod={} node={} {} failed: {}", pod.schedulerName(), pod.name(), node, what,
                    failure.toString());
        }
        PodFacts current = shown == null ? null : PodFacts.of(shown);
        tell((known, now) -> {
            failedBindings++;
            known.bindingFailed(attempt, current, now);
        });
    }

    private void tell(ObjLongConsumer<Planner> change) {
        pendingUpdates.add(change);
        if (deciding) {
            return;
        }
        lock.lock();
        try {
            long now = time.nanos();
            applyUpdates(now);
            OptionalLong next = planner.nextDue();
            // Also wake the thread if a pod is due before the timer, so that it resets the timer.
            if (planner.hasWork(now) || (next.isPresent() && (timer == null || next.getAsLong() - timerDue < 0))) {
                workAvailable.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }
}
