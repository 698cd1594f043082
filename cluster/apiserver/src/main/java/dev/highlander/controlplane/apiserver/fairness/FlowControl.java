package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.ownership.time.TimeSource;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Admits, delays or rejects requests, in the role of Kubernetes' API Priority and Fairness.
 * <ol>
 * <li>Rate limit: the request takes a token from its client's bucket. Administrators are not rate limited.
 * <li>Load shedding: while the CPUs are overloaded, the request waits in a fair queue. Excess requests are thus
 *     rejected cheaply, and exempt ones find a short run queue.
 * <li>Concurrency limit: the request takes a seat. Administrators have a separate pool.
 * </ol>
 *
 * <p>Health checks, Leases, node status updates and the control plane are exempt from all three.
 */
public final class FlowControl {
    /** Above this many token buckets, those of idle clients are evicted. */
    private static final int MAX_BUCKETS = 4096;
    private static final Set<String> HEALTH = Set.of("/healthz", "/livez", "/readyz");
    /** How long a client may have more requests waiting than {@link FlowLimits#queue}. */
    static final Duration BURST = Duration.ofSeconds(1);

    private final FlowLimits limits;
    private final TimeSource time;
    private final BackgroundWork background;
    private final SchedulingDelay delay;
    private final FairSeats cpuQueue;
    private final FairSeats seats;
    private final FairSeats administratorSeats;
    /** A bucket is used under its own monitor. */
    private final ConcurrentHashMap<String, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final Counter refused;

    /** Registers the metrics, under kube-apiserver's names. */
    public FlowControl(FlowLimits limits, TimeSource time, PrometheusRegistry metrics) {
        this(limits, time, metrics, probe -> Thread.ofVirtual().name("scheduling-probe").start(probe));
    }

    FlowControl(FlowLimits limits, TimeSource time, PrometheusRegistry metrics,
            Executor scheduler) {
        this.limits = limits;
        this.time = time;
        this.background = new BackgroundWork(time);
        this.delay = new SchedulingDelay(time, scheduler);
        this.cpuQueue = new FairSeats(1, limits.queue(), BURST, time);
        this.seats = new FairSeats(limits.seats(), limits.queue(), Duration.ZERO, time);
        // A low limit is meant for the other users, and must not lock administrators out.
        this.administratorSeats = new FairSeats(Math.max(limits.seats(), FlowLimits.DEFAULT.seats()), limits.queue(),
                BURST, time);
        this.refused = Counter.builder().name("apiserver_flowcontrol_rejected_requests_total")
                .help("Requests answered with 429, by reason: rate, queue-full or time-out.").labelNames("reason")
                .register(metrics);
        GaugeWithCallback.builder().name("apiserver_flowcontrol_current_inqueue_requests")
                .help("Requests waiting in the queue.").callback(gauge -> gauge.call(waiting()))
                .register(metrics);
    }

    /** The throttle for background work, which yields to the requests admitted here. */
    public BackgroundWork background() {
        return background;
    }

    /**
     * Waits until a request is admitted.
     *
     * @return the action that releases its seat, to be run after the response
     * @throws StatusException 429 with a Retry-After delay
     */
    public Runnable enter(User user, Exchange exchange, RequestInfo request) {
        return enter(user, exchange.peer(), exchange.header("Priority"), request);
    }

    Runnable enter(User user, Exchange.Peer peer, @Nullable String priority, RequestInfo request) {
        if (user.isIn(GroupAuthorizer.COMPONENTS)) {
            return isBackground(priority, request) ? background.enter() : () -> {};
        }
        if (isExempt(user, request)) {
            return () -> {};
        }
        // Callers in this process have a fixed number of workers, and do not retry after a 429.
        boolean remote = peer.user() == null;
        boolean administrator = user.isIn(User.MASTERS);
        try {
            if (!administrator) {
                awaitToken(userAtHost(user, peer));
            }
            if (remote) {
                background.requestArrived();
                awaitCpu(user, peer);
            }
            if (request.isLongRunning()) {
                // A long-running request would hold a seat for hours, so only the rate limit applies.
                return () -> {};
            }
            if (!administrator) {
                return take(seats, userAtHost(user, peer));
            }
            return remote ? take(administratorSeats, userAtHost(user, peer)) : () -> {};
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiStatus.serviceUnavailable("the server is stopping", 1);
        }
    }

    /**
     * Waits out a CPU overload. The head of the queue waits for a short run queue and then wakes its successor, which
     * needs a free carrier thread to continue. So the queue drains as fast as the CPUs allow, and a request that blocks
     * later delays no others.
     */
    private void awaitCpu(User user, Exchange.Peer peer) throws InterruptedException {
        if (!delay.isHigh() && cpuQueue.demand() == 0) {
            return;
        }
        Runnable leave = take(cpuQueue, userAtHost(user, peer));
        try {
            delay.awaitLow();
        } finally {
            leave.run();
        }
    }

    private Runnable take(FairSeats from, String client) throws InterruptedException {
        return switch (from.take(client, limits.patience())) {
            case SEATED -> from::leave;
            case QUEUE_FULL -> throw refuse("queue-full", 1);
            case TIME_OUT -> throw refuse("time-out", 1);
        };
    }

    /** The client's key. It omits the port, so that more connections do not get a client more tokens or turns. */
    private static String userAtHost(User user, Exchange.Peer peer) {
        int port = peer.address().lastIndexOf(':');
        return user.name() + " at " + (port < 0 ? peer.address() : peer.address().substring(0, port));
    }

    /** How many requests wait for the CPUs or for a seat. */
    int waiting() {
        return cpuQueue.demand() + seats.waiting() + administratorSeats.waiting();
    }

    private void awaitToken(String client) throws InterruptedException {
        long now = time.nanos();
        if (buckets.size() > MAX_BUCKETS) {
            buckets.values().removeIf(bucket -> isFull(bucket, now));
        }
        TokenBucket bucket = buckets.computeIfAbsent(client, _ -> new TokenBucket(limits.rate(), limits.burst(), now));
        long wait;
        long next;
        synchronized (bucket) {
            wait = bucket.take(now, limits.patience().toNanos());
            next = bucket.untilNext(now);
        }
        if (wait == TokenBucket.REFUSED) {
            throw refuse("rate", (int) Math.max(1, Duration.ofNanos(next).toSeconds()));
        }
        if (wait > 0) {
            CountDownLatch due = new CountDownLatch(1);
            time.after(Duration.ofNanos(wait), due::countDown);
            due.await();
        }
    }

    private static boolean isFull(TokenBucket bucket, long now) {
        synchronized (bucket) {
            return bucket.isFull(now);
        }
    }

    private StatusException refuse(String reason, int retryAfterSeconds) {
        refused.labelValues(reason).inc();
        return ApiStatus.tooManyRequests("Too many requests, please try again later.", retryAfterSeconds);
    }

    /** Urgency 7 marks background tasks (RFC 9218, section 4.1). A deletecollection is not one step: it yields for each object. */
    private static boolean isBackground(@Nullable String priority, RequestInfo request) {
        return "u=7".equals(priority) && !request.isLongRunning()
                && !request.verb().equals("deletecollection");
    }

    private static boolean isExempt(User user, RequestInfo request) {
        return switch (request) {
            case RequestInfo.NonResource other -> HEALTH.stream().anyMatch(other.path()::startsWith);
            case RequestInfo.Remote _ -> false;
            case RequestInfo.Resource resource -> switch (resource.kind().plural()) {
                case "leases" -> true;
                case "nodes" -> user.isIn("system:nodes");
                default -> false;
            };
        };
    }
}
