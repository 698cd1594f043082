package dev.highlander.ownership.kubernetes;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.FirstConnection;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases as {@code coordination.k8s.io/v1} Lease objects in one namespace. The format is that of client-go's
 * leader election, so a Highlander candidate and a client-go one (controller-runtime, kube-controller-manager, …)
 * exclude each other on the same object.
 *
 * <pre>{@code
 * var options = KubernetesLeaseOptions.in("default");
 * Highlander highlander = Highlander.builder()
 *         .open(time -> new KubernetesLeaseStore(client, options, time, InstantSource.system()));
 * }</pre>
 *
 * <h2>The protocol</h2>
 *
 * <ol>
 * <li>Each request reads the object and updates it with a {@code resourceVersion} precondition, retrying on a conflict.
 *     Requests are therefore atomic, and preserve fields that others have set.
 * <li>An object cached from the watch or the previous request is updated without a new read, so a renewal, or a
 *     takeover after a release, takes one API call. A response without a write (held, lost, spent, …) is always based
 *     on a fresh read.
 * <li>{@code holderIdentity} is the claim ({@code name#token}), and {@code epoch = leaseTransitions + 1}. Every new
 *     grant increments {@code leaseTransitions}, even to the same name after a release. client-go increments it
 *     whenever the identity changes, so its leaders advance the epoch too. An epoch beyond int32 ({@link #advance})
 *     continues in an annotation.
 * <li>As in client-go, a release clears {@code holderIdentity} and sets {@code leaseDurationSeconds} to 1. It also
 *     records the claim as spent.
 * <li>The object's timestamps are never compared with a clock. An observer considers a lease expired once the record
 *     has been unchanged for the lease's duration since the observer first received it, by its own monotonic clock.
 * </ol>
 *
 * <h2>Why it is safe</h2>
 *
 * <p>The observer's clock serves as the store's clock of the {@link LeaseStore} contract. Suppose that a holder sends a
 * renewal or acquisition at real time <i>s</i>, the server writes it at <i>w</i>, and an observer first receives it at
 * <i>o</i>, so s ≤ w ≤ o. The holder stops when its clock has advanced by ttl · (1 − drift) − margin since <i>s</i>.
 * The observer takes over when its clock has advanced by at least ttl since <i>o</i>. With clock rates <i>h</i> for the
 * holder and <i>b</i> for the observer, those times are s + (ttl · (1 − drift) − margin)/h and, at the earliest, o +
 * ttl/b. The holder stops first if h ≥ b · (1 − drift). Only the clocks' rates matter, not their offsets.
 *
 * <p>If the observer has missed a renewal, its write conflicts (rule 1) and it restarts its timer. A renewal that
 * arrives after the observer's write conflicts itself, and the holder still stops in time, because its deadline counts
 * from its last <em>acknowledged</em> request.
 *
 * <p>Every renewal produces a distinct record, for three reasons. A claim's {@code renewTime} always increases,
 * whatever the wall clock does, since a no-op update would not even change the {@code resourceVersion}. Claims are
 * never reused. A recreated object has a new UID. client-go's observers count in the same way, using
 * {@code leaseDurationSeconds}, which is {@code ttl} rounded up.
 *
 * <h2>Limits</h2>
 *
 * <p>Deleting a Lease object resets its epoch, like data loss in any store. An elector that knows a higher epoch,
 * itself or from its fence, waits one TTL and then continues above it. A new observer waits a full TTL from its first
 * read. All subscriptions share one watch, and candidates poll if watching is forbidden or fails.
 *
 * <p>Requests run on the store's own threads, at most {@link KubernetesLeaseOptions#inFlight} at a time, and never
 * block the caller. The store does not close the client.
 */
public final class KubernetesLeaseStore implements LeaseStore {
    /**
     * The limit of attempts after conflicts. Each conflict is another client's successful write, so reaching it means
     * heavy contention.
     */
    private static final int TRIES = 24;

    private final KubernetesLeaseOptions options;
    private final TimeSource time;
    private final InstantSource wall;
    private final LeaseApi api;
    private final LeaseRules rules;
    private final Wakers wakers = new Wakers();
    private final Sightings sightings;
    private final ExecutorService threads;
    /** Holders have their own threads, so that thousands of candidates cannot delay a renewal. */
    private final ExecutorService holdersThreads;
    private final Set<Batch> underWay = ConcurrentHashMap.newKeySet();

    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock.
    private @Nullable LeaseWatch watch;
    private volatile boolean closed;
    /** Whether the newest batch was answered. */
    private volatile boolean isAnswered = true;
    private volatile boolean starting = true;

    /**
     * Creates a store. It sends no request yet.
     *
     * @param client must be allowed to get, create, update, list and watch Leases; it outlives the store
     * @param time the monotonic clock that measures how long a Lease has been unchanged
     * @param wall the clock for {@code acquireTime} and {@code renewTime}, which are only informative
     */
    public KubernetesLeaseStore(KubernetesClient client, KubernetesLeaseOptions options, TimeSource time,
            InstantSource wall) {
        this.options = options;
        this.time = time;
        this.wall = wall;
        this.api = new LeaseApi(client, options.namespace());
        this.rules = new LeaseRules(options.namespace(), options.labels());
        this.sightings = new Sightings(time, wakers::wake);
        this.threads = LibraryThreads.bounded("lease-step", options.inFlight());
        this.holdersThreads = LibraryThreads.bounded("lease-holder-step", options.inFlight());
    }

    /** Returns whether the latest request reached the API server; true before the first. Sends no request. */
    public boolean isConnected() {
        return isAnswered && !closed;
    }

    /**
     * Returns the name of a lease's object: the lease's own name if it is a valid object name, and otherwise a readable
     * form with a hash.
     */
    public static String objectName(LeaseName lease) {
        return ObjectNames.of(lease);
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Batch begun = new Batch(List.copyOf(batch));
        underWay.add(begun);
        begun.start();
        if (closed) {
            // Closed between the first look and being counted: nobody else would end it.
            begun.abandon();
        }
        return begun.result.minimalCompletionStage();
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        Wakers.Waker waker = wakers.add(leases, listener);
        follow();
        return () -> {
            wakers.remove(waker);
            follow();
        };
    }

    @Override
    public void close() {
        closed = true;
        follow();
        threads.shutdownNow();
        holdersThreads.shutdownNow();
        underWay.forEach(Batch::abandon);
    }

    private LeaseStoreException closedException() {
        return new LeaseStoreException("lease store of namespace " + options.namespace() + ": closed");
    }

    // ---- Steps

    /** Executes one batch. Requests on the same lease run in order, and those on different leases concurrently. */
    private final class Batch {
        private final List<LeaseRequest> requests;
        private final CompletableFuture<List<LeaseAnswer>> result = new CompletableFuture<>();
        private final @Nullable LeaseAnswer[] answers;
        private final AtomicInteger left;
        private final long submitted = time.nanos();
        private volatile @Nullable RuntimeException failure;

        Batch(List<LeaseRequest> requests) {
            this.requests = requests;
            this.answers = new @Nullable LeaseAnswer[requests.size()];
            this.left = new AtomicInteger();
        }

        void start() {
            Map<LeaseName, List<Integer>> rows = new LinkedHashMap<>();
            for (int i = 0; i < requests.size(); i++) {
                rows.computeIfAbsent(requests.get(i).lease(), ignored -> new ArrayList<>(1)).add(i);
            }
            left.set(rows.size());
            try {
                for (List<Integer> row : rows.values()) {
                    LeaseRequest first = requests.get(row.getFirst());
                    boolean isHolders = first instanceof LeaseRequest.Renew || first instanceof LeaseRequest.Release;
                    (isHolders ? holdersThreads : threads).execute(() -> run(row));
                }
            } catch (RejectedExecutionException ignored) {
                abandon();
            }
        }

        void abandon() {
            underWay.remove(this);
            result.completeExceptionally(closedException());
        }

        private void run(List<Integer> row) {
            try {
                // So that an outage does not pile up steps that nobody waits for any more.
                if (time.since(submitted).compareTo(options.requestTimeout()) > 0) {
                    throw new LeaseStoreException("lease " + requests.get(row.getFirst()).lease() + ": "
                            + options.inFlight() + " requests were in flight for "
                            + options.requestTimeout().toMillis() + " ms");
                }
                for (int index : row) {
                    answers[index] = step(requests.get(index));
                }
            } catch (InterruptedException ignored) {
                failure = closedException();
            } catch (RuntimeException e) {
                // The other leases' steps are carried out all the same.
                failure = e;
            }
            if (left.decrementAndGet() == 0) {
                end();
            }
        }

        /** The counter has made all threads' writes visible here. */
        private void end() {
            underWay.remove(this);
            RuntimeException failed = failure;
            isAnswered = failed == null;
            if (failed == null) {
                result.complete(Arrays.stream(answers).map(Objects::requireNonNull).toList());
            } else {
                result.completeExceptionally(failed instanceof LeaseStoreException
                        ? failed
                        : new LeaseStoreException("lease store of namespace " + options.namespace() + ": " + failed,
                                failed));
            }
        }
    }

    private LeaseAnswer step(LeaseRequest request) throws InterruptedException {
        String name = ObjectNames.of(request.lease());
        long start = time.nanos();
        Sightings.Sighting seen = request instanceof LeaseRequest.Read ? null : sightings.get(name);
        boolean isFresh = false;
        for (int tries = 0; tries < TRIES; tries++) {
            if (seen == null && starting) {
                seen = lookFirst(request.lease());
                start = time.nanos();
                isFresh = true;
            } else if (seen == null) {
                seen = look(request.lease(), left(request, start));
                isFresh = true;
            }
            LeaseObject object = seen == null ? null : seen.object();
            Duration age = seen == null ? Duration.ZERO : sightings.age(seen);
            switch (rules.decide(request, object, age, wall.instant())) {
                case LeaseRules.Decision.Say(LeaseAnswer answer) -> {
                    if (isFresh) {
                        return answer;
                    }
                }
                case LeaseRules.Decision.Write(LeaseObject next, LeaseAnswer answer) -> {
                    if (write(request, object, next, start)) {
                        return answer;
                    }
                }
            }
            // What was known is not enough, or out of date: look again and judge anew.
            seen = null;
        }
        throw new LeaseStoreException("lease " + request.lease() + ": gave way " + TRIES
                + " times to others who wrote object " + options.namespace() + "/" + name);
    }

    private boolean write(LeaseRequest request, @Nullable LeaseObject from, LeaseObject next, long start)
            throws InterruptedException {
        Duration timeout = left(request, start);
        LeaseObject written = from == null ? api.create(next, timeout) : api.update(next, timeout);
        if (written == null) {
            return false;
        }
        sightings.note(written);
        return true;
    }

    /** An HTTP client connects within its first request, which therefore gets more time. */
    private Sightings.@Nullable Sighting lookFirst(LeaseName lease) throws InterruptedException {
        try {
            return look(lease, options.requestTimeout().plus(FirstConnection.TIMEOUT));
        } finally {
            starting = false;
        }
    }

    /** Reads the object; null if there is none. */
    private Sightings.@Nullable Sighting look(LeaseName lease, Duration timeout) throws InterruptedException {
        String name = ObjectNames.of(lease);
        Sightings.Sighting known = sightings.get(name);
        LeaseObject object = api.get(name, timeout);
        if (object == null) {
            if (known != null) {
                sightings.gone(known.object());
            }
            return null;
        }
        String original = object.leaseName();
        if (original != null && !original.equals(lease.value())) {
            throw new LeaseStoreException("lease " + lease + ": object " + options.namespace() + "/" + name
                    + " is that of lease " + original + ", expected another namespace or name");
        }
        return sightings.noteRead(object, known);
    }

    private Duration left(LeaseRequest request, long start) {
        Duration left = options.requestTimeout().minus(time.since(start));
        if (!left.isPositive()) {
            throw new LeaseStoreException("lease " + request.lease() + ": not done within "
                    + options.requestTimeout().toMillis() + " ms");
        }
        return left;
    }

    /** Returns what this observer knows of a lease without asking, null if nothing; for tests. */
    @Nullable
    LeaseObject known(LeaseName lease) {
        Sightings.Sighting sighting = sightings.get(ObjectNames.of(lease));
        return sighting == null ? null : sighting.object();
    }

    // ---- The watch

    /**
     * Starts or stops the watch to match the subscriptions. It watches a single object if that is enough. Otherwise it
     * watches the namespace, until no subscription is left.
     */
    private void follow() {
        lock.lock();
        try {
            int waiting = closed ? 0 : wakers.size();
            LeaseWatch present = watch;
            boolean isEnough = present != null && waiting > 0
                    && (present.only() == null || (waiting == 1 && wakers.isAwaited(present.only())));
            if (isEnough) {
                return;
            }
            if (present != null) {
                present.close();
                watch = null;
            }
            List<String> awaited = waiting > 0 ? wakers.awaited() : List.of();
            if (!awaited.isEmpty()) {
                LeaseWatch begun = new LeaseWatch(api, options.namespace(),
                        awaited.size() == 1 ? awaited.getFirst() : null, options.requestTimeout(), new Observer());
                watch = begun;
                begun.start();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Passes watch events to the cache, which notifies the waiting candidates. */
    private final class Observer implements LeaseWatch.Sink {
        @Override
        public void listed(List<LeaseObject> objects, boolean afterGap) {
            Set<String> missing = new HashSet<>(wakers.awaited());
            objects.forEach(object -> {
                missing.remove(object.name());
                seen(object);
            });
            // Nothing is forgotten for being missing: the list may be older than what a step has made. A look will tell.
            (afterGap ? wakers.awaited() : List.copyOf(missing)).forEach(wakers::wake);
        }

        @Override
        public void seen(LeaseObject object) {
            if (isOfInterest(object)) {
                sightings.note(object);
            }
        }

        @Override
        public void deleted(LeaseObject object) {
            sightings.gone(object);
            wakers.wake(object.name());
        }

        private boolean isOfInterest(LeaseObject object) {
            return wakers.isAwaited(object.name()) || sightings.get(object.name()) != null;
        }
    }
}
