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
 * One worker: joins its config, works on the keys of its shard, and reports. A thread of its own drives its {@link Membership}: at each change of the shard, and
 * at least three times in a lease.
 */
public final class ShardWorker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShardWorker.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), 2, Duration.ofSeconds(1), 0.2);
    private static final Duration LOOK_FOR_SUCCESSORS = Duration.ofMillis(500);
    /** Longer than all requests of a turn take to time out: an API server that is away is no reason for a restart. */
    private static final Duration LONGEST_TURN = Duration.ofMinutes(5);
    /** For a task that has timed out to end, and for the last report. */
    private static final Duration STOP_MARGIN = Duration.ofSeconds(2);

    /**
     * Whose worker it is.
     *
     * @param identity its place
     * @param config as it stands in the cluster; read once: when it changes, workers are started anew
     * @param wanted what that says
     * @param patience how long it goes on at most when it is to end and others do not take its keys over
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
        // A thread of the system's: however busy the processors of virtual ones are, it has to report in time.
        this.reporter = Thread.ofPlatform().daemon().name("shard " + identity.shard()).unstarted(this::run);
        informers.watch(client, ShardInstance.class).inNamespace(identity.namespace())
                .withField("metadata.name", identity.shard()).handler(new Changes()).start();
    }

    /**
     * Starts a worker with the processor that its config names.
     *
     * @param client reaches the API server, and does not repeat requests by itself; stays the caller's
     * @throws IllegalArgumentException the config names a class or a kind that is not there
     */
    public static ShardWorker start(KubernetesClient client, Place place, TimeSource time, InstantSource clock) {
        return start(client, place, Processors.of(place.wanted().processor().orElse(Processors.NOTHING)), time, clock);
    }

    /** The same with a processor of the caller's, which the worker closes. */
    public static ShardWorker start(KubernetesClient client, Place place, Processor processor, TimeSource time,
            InstantSource clock) {
        return startDuty(client, place, tenure -> new KeyDuty(client, place, processor, tenure, time, clock), time,
                clock);
    }

    /** The same for a worker that finds its work itself; {@code duty} makes what does it, which the worker closes. */
    public static ShardWorker startDuty(KubernetesClient client, Place place, Function<Tenure, Duty> duty,
            TimeSource time, InstantSource clock) {
        ShardWorker worker = new ShardWorker(client, place, duty, time, clock);
        worker.reporter.start();
        return worker;
    }

    /** The shard as it is made when there is none: it owns nothing. */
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

    /** What it may work on. */
    public Tenure tenure() {
        return tenure;
    }

    /** Whether it goes on reporting, or trying to, or has finished; if not, only a restart helps. */
    public boolean isLive() {
        return reporter.isAlive()
                ? time.since(lastTurn).compareTo(LONGEST_TURN.plus(place.wanted().healthCheckInterval())) < 0
                : membership.isStopping();
    }

    /** Whether the manager has admitted it, and its lease stands. */
    public boolean isReady() {
        return tenure.remaining().isPositive();
    }

    /** Why it cannot read its objects, or else the result of {@link Processor#healthProblem}. A check that throws counts as a problem. */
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
        // Real time on purpose: a thread waits in real time, also when the worker's clock is a test's.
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
                        log.info("shard={} reaches the API server again", place.identity().shard());
                        failures = 0;
                    }
                    await(next);
                } catch (RuntimeException e) {
                    if (Thread.currentThread().isInterrupted()) {
                        break; // in the middle of a request: there is no successor to be waited for
                    }
                    if (++failures == 1) {
                        log.warn("shard={} cannot report, and works on for {} ms at most: {}", place.identity().shard(),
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
     * Lets others take the keys over, works on until they have, and ends. If there is nobody else, or it takes longer than the patience, it starts no more tasks,
     * gives those in flight their whole timeout, and saves what was done for the next owner.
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
                // Tasks without a timeout of their own get the rest of the worker's.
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

    /** The reporter renews the lease meanwhile, and has ended when this returns. */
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

    /** Returns whether others have taken over; gives up when there is nobody who could, as when all workers are ended at once. */
    private boolean awaitSuccessors(long begin) throws InterruptedException {
        while (hasSuccessor() && System.nanoTime() - begin < place.patience().toNanos()) {
            if (finished.await(LOOK_FOR_SUCCESSORS.toMillis(), TimeUnit.MILLISECONDS)) {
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
                log.warn("shard={} has work that does not end; its keys are free when its lease is over", shard);
            }
        } catch (KubernetesClientException e) {
            log.info("shard={} could not say that it has ended; its keys are free when its lease is over: {}", shard,
                    e.getMessage());
        }
    }

    /** Versions of the shard. */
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
