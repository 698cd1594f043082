package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.KubernetesShardStore;
import dev.highlander.sharding.ShardStore;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard worker: joins a ShardConfig, processes the keys of its shard, and sends heartbeats. A dedicated thread runs
 * its {@link Membership} on each change of the ShardInstance, and at least three times per lease.
 */
public final class ShardWorker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShardWorker.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), 2, Duration.ofSeconds(1), 0.2);
    private static final Duration SUCCESSOR_POLL_INTERVAL = Duration.ofMillis(500);
    /**
     * The liveness threshold. It exceeds the request timeouts of one step, so that an API server outage does not cause
     * a restart.
     */
    private static final Duration LONGEST_TURN = Duration.ofMinutes(5);
    /** Extra shutdown time for a timed-out task to end and for the final report. */
    private static final Duration STOP_MARGIN = Duration.ofSeconds(2);

    /**
     * A worker's configuration.
     *
     * @param identity the worker's identity
     * @param config the ShardConfig; read only once, because workers are restarted when it changes
     * @param wanted the config's parsed spec
     * @param patience the handover timeout: how long a stopping worker waits for others to take over its keys
     */
    public record Place(Identity identity, ShardConfig config, ShardConfigSpec wanted, Duration patience) {}

    private final Place place;
    private final ShardStore store;
    private final Tenure tenure;
    private final Duty duty;
    private final Membership membership;
    private final Informers informers = new Informers();
    private final Thread reporter;
    private final CountDownLatch finished = new CountDownLatch(1);
    private final TimeSource time;
    private volatile long lastTurn;
    /** Set once no task can start: the reporter then ends with the last task. */
    private volatile boolean finishing;
    private final Object closing = new Object();
    /** Guarded by {@code closing}. */
    private boolean closed;
    /** Guarded by this. */
    private boolean woken;

    private ShardWorker(KubernetesClient client, Place place, Function<Tenure, Duty> maker, TimeSource time,
            InstantSource clock) {
        Identity identity = place.identity();
        this.place = place;
        this.time = time;
        this.lastTurn = time.nanos();
        this.store = new KubernetesShardStore(client, identity.namespace(), identity.config());
        this.tenure = new Tenure("", time::nanos, this::wake);
        this.duty = maker.apply(tenure);
        this.membership = new Membership(store, joining(place), identity, () -> UUID.randomUUID().toString(),
                place.wanted().healthCheckInterval(), tenure, duty, time, clock);
        // A platform thread, so that busy virtual threads cannot delay heartbeats.
        this.reporter = Thread.ofPlatform().daemon().name("shard " + identity.shard()).unstarted(this::run);
        informers.watch(client, ShardInstance.class).inNamespace(identity.namespace())
                .withField("metadata.name", identity.shard()).handler(new Changes()).start();
    }

    /**
     * Starts a worker with the processor that its config specifies.
     *
     * @param client must have automatic retries disabled; the caller closes it
     * @throws IllegalArgumentException if the config names an unknown class or kind
     */
    public static ShardWorker start(KubernetesClient client, Place place, TimeSource time, InstantSource clock) {
        return start(client, place, Processors.of(place.wanted().processor().orElse(Processors.NOTHING)), time, clock);
    }

    /** Starts a worker with the given processor, which the worker closes. */
    public static ShardWorker start(KubernetesClient client, Place place, Processor processor, TimeSource time,
            InstantSource clock) {
        return startDuty(client, place, tenure -> new KeyDuty(client, place, processor, tenure, time, clock), time,
                clock);
    }

    /** Starts a worker with a custom {@link Duty}, which finds its own work. The worker closes the duty. */
    public static ShardWorker startDuty(KubernetesClient client, Place place, Function<Tenure, Duty> duty,
            TimeSource time, InstantSource clock) {
        ShardWorker worker = new ShardWorker(client, place, duty, time, clock);
        worker.reporter.start();
        return worker;
    }

    /** Returns the initial ShardInstance, which owns no slots. */
    private static ShardInstance joining(Place place) {
        Identity identity = place.identity();
        ShardConfig config = place.config();
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withNamespace(identity.namespace()).withName(identity.shard())
                .withLabels(Map.of(ShardNames.CONFIG, identity.config()))
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(identity.config()).withUid(config.getMetadata().getUid())
                        .build())
                .build());
        shard.setSpec(ShardInstanceSpec.joining(identity.shard(), identity.config()));
        return shard;
    }

    /** Returns the worker's slot ownership and lease. */
    public Tenure tenure() {
        return tenure;
    }

    /**
     * For a liveness probe, returns whether the heartbeat thread is making progress or has stopped normally. If not,
     * restart the worker.
     */
    public boolean isLive() {
        return reporter.isAlive()
                ? time.since(lastTurn).compareTo(LONGEST_TURN.plus(place.wanted().healthCheckInterval())) < 0
                : membership.isStopping();
    }

    /** For a readiness probe, returns whether the manager has admitted the worker and its lease is valid. */
    public boolean isReady() {
        return tenure.remaining().isPositive();
    }

    /**
     * Returns why the worker cannot read its objects, or else the result of {@link Processor#healthProblem}. A check
     * that throws counts as a problem.
     */
    public Optional<String> healthProblem() {
        try {
            return duty.healthProblem();
        } catch (RuntimeException e) {
            log.warn("shard={} the processor's health check failed", place.identity().shard(), e);
            return Optional.of("the processor's health check failed; see the worker's log");
        }
    }

    private synchronized void wake() {
        woken = true;
        notifyAll();
    }

    private synchronized void await(Duration longest) throws InterruptedException {
        // Deliberately real time: the thread waits in real time even when the worker has a test clock.
        long begin = System.nanoTime();
        for (long left = longest.toMillis(); !woken && left > 0; left = longest.toMillis()
                - (System.nanoTime() - begin) / 1_000_000) {
            wait(left);
        }
        woken = false;
    }

    private void run() {
        int failures = 0;
        try {
            while (!membership.isFinished() && !(finishing && tenure.inWork() == 0)) {
                lastTurn = time.nanos();
                try {
                    Duration next = membership.turn();
                    if (failures > 0) {
                        log.info("shard={} reconnected to the API server", place.identity().shard());
                        failures = 0;
                    }
                    await(next);
                } catch (RuntimeException e) {
                    if (Thread.currentThread().isInterrupted()) {
                        break; // Shutdown interrupted a request.
                    }
                    if (++failures == 1) {
                        log.warn(
                                "shard={} cannot send its heartbeat, and stops working in {} ms unless one succeeds: {}",
                                place.identity().shard(),
                                Math.max(0, tenure.remaining().toMillis()), e.toString());
                    }
                    Thread.sleep(BACKOFF.delay(failures, ThreadLocalRandom.current().nextDouble()));
                }
            }
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
        } finally {
            finished.countDown();
        }
    }

    /**
     * Shuts down gracefully: keeps working until other workers have taken over the keys. If there is no other worker,
     * or the handover timeout expires, it starts no more tasks, gives those in flight their full timeout, and saves its
     * progress for the next owner.
     */
    @Override
    public void close() {
        synchronized (closing) {
            if (!closed) {
                closed = true;
                shutDown();
            }
        }
    }

    private void shutDown() {
        membership.stop();
        wake();
        long begin = System.nanoTime();
        try {
            if (!awaitSuccessors(begin)) {
                log.info("shard={} stops with {} slots that no worker has taken over", place.identity().shard(),
                        tenure.owned().size());
                // Tasks without their own timeout get the rest of the handover timeout.
                finishTasks(duty.taskTimeout().isZero()
                        ? place.patience().minusNanos(System.nanoTime() - begin)
                        : duty.taskTimeout());
            }
            saveRemainingState();
        } catch (InterruptedException ignored) {
            reporter.interrupt();
            Thread.currentThread().interrupt();
        }
        tenure.lose();
        duty.close();
        sayGoodbye();
        informers.close();
    }

    /** Waits for tasks in flight while the reporter renews the lease. The reporter has ended when this returns. */
    private void finishTasks(Duration taskTimeout) throws InterruptedException {
        tenure.stopAdmitting();
        finishing = true;
        wake();
        Duration timeout = tenure.inWork() == 0 ? STOP_MARGIN : taskTimeout.plus(STOP_MARGIN);
        if (!finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            reporter.interrupt();
            finished.await();
        }
    }

    private void saveRemainingState() {
        try {
            membership.saveRemainingState();
        } catch (RuntimeException e) {
            log.warn("shard={} cannot save what it has done, so the next owner repeats it: {}",
                    place.identity().shard(), e.toString());
        }
    }

    /** Returns whether other workers took over. Gives up if none can, as when all workers stop at once. */
    private boolean awaitSuccessors(long begin) throws InterruptedException {
        while (hasSuccessor() && System.nanoTime() - begin < place.patience().toNanos()) {
            if (finished.await(SUCCESSOR_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                return true;
            }
        }
        return finished.getCount() == 0;
    }

    private boolean hasSuccessor() {
        try {
            return store.list().stream()
                    .filter(other -> !other.getMetadata().getName().equals(place.identity().shard()))
                    .filter(other -> !other.isDrainAsked() && other.statusOrSilent().readError().isEmpty())
                    .map(other -> other.statusOrSilent().holder())
                    .anyMatch(holder -> holder != null && holder.state() == State.Acting);
        } catch (KubernetesClientException ignored) {
            return false;
        }
    }

    private void sayGoodbye() {
        String shard = place.identity().shard();
        try {
            if (tenure.inWork() > 0 || !membership.sayGoodbye()) {
                log.warn("shard={} did not stop cleanly; its keys are reassigned when its lease expires", shard);
            }
        } catch (KubernetesClientException e) {
            log.info("shard={} cannot report its shutdown; its keys are reassigned when its lease expires: {}", shard,
                    e.getMessage());
        }
    }

    /** Passes the ShardInstance's watch events to the membership. */
    private final class Changes implements ResourceEventHandler<ShardInstance> {
        @Override
        public void onAdd(ShardInstance object) {
            if (membership.take(object)) {
                wake();
            }
        }

        @Override
        public void onUpdate(ShardInstance before, ShardInstance object) {
            onAdd(object);
        }

        @Override
        public void onDelete(ShardInstance object, boolean unknown) {
            membership.gone(object);
            wake();
        }
    }
}
