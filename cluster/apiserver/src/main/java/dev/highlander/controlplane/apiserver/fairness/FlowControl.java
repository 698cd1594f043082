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
 * Lets requests go on: at once, in their turn, or not.
 *
 * <ol>
 *   <li>A request takes a token of its client's rate limit. Administrators have no rate limit.
 *   <li>While the CPUs are overloaded it waits in a fair queue rather than in the scheduler's, so that the excess is rejected before it
 *       costs anything, and exempt requests find a short run queue.
 *   <li>It takes a seat. Administrators have seats of their own, which other users cannot fill.
 * </ol>
 *
 * <p>Exempt from all three is what keeps the cluster alive: health checks, leases, nodes that report their status, and the control plane.
 */
public final class FlowControl {
    /** Past this many clients those that have rested are forgotten. */
    private static final int REMEMBERED = 4096;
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

    /** The work that yields to the requests which pass here. */
    public BackgroundWork background() {
        return background;
    }

    /**
     * Waits until a request from a remote address may go on.
     *
     * @deprecated use {@link #enter(User, Exchange, RequestInfo)}, which knows local callers and background priority
     */
    @Deprecated
    public Runnable enter(User user, String address, RequestInfo request) {
        return enter(user, new Exchange.Peer(address, null, null), null, request);
    }

    /**
     * Waits until a request may go on.
     *
     * @return to be run when the request has been answered
     * @throws StatusException 429 with the seconds after which to try again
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
                // It would keep its seat for hours; how many it may begin is what its tokens limit.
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
     * The head of the queue waits for the run queue to be short, and wakes the next request as it leaves. That one needs a free carrier
     * to go on, so the queue drains as fast as the CPUs allow, and a request that blocks later holds up nobody.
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

    /** Without the port, so that more connections do not get a client more tokens or turns. */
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
        if (buckets.size() > REMEMBERED) {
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
