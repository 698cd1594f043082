package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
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

/**
 * Lets requests go on: at once, in their turn, or not.
 *
 * <p>A client is a user from an address. What keeps the cluster alive never waits: questions after the server's health, leases, nodes that
 * report themselves, the control plane's own parts, and administrators (as in Kubernetes, who must be able to mend things).
 */
public final class FlowControl {
    /** Past this many clients those that have rested are forgotten. */
    private static final int REMEMBERED = 4096;
    private static final Set<String> HEALTH = Set.of("/healthz", "/livez", "/readyz");

    private final FlowLimits limits;
    private final TimeSource time;
    private final FairSeats seats;
    /** A bucket is used under its own monitor. */
    private final ConcurrentHashMap<String, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final Counter refused;

    /** Registers the metrics, under kube-apiserver's names. */
    public FlowControl(FlowLimits limits, TimeSource time, PrometheusRegistry metrics) {
        this.limits = limits;
        this.time = time;
        this.seats = new FairSeats(limits.seats(), limits.queue());
        this.refused = Counter.builder().name("apiserver_flowcontrol_rejected_requests_total")
                .help("Requests answered with 429, by reason: rate, queue-full or time-out.").labelNames("reason")
                .register(metrics);
        GaugeWithCallback.builder().name("apiserver_flowcontrol_current_inqueue_requests")
                .help("Requests waiting in the queue.").callback(gauge -> gauge.call(seats.waiting()))
                .register(metrics);
    }

    /**
     * Waits until a request may go on.
     *
     * @param address where it comes from
     * @return to be run when the request has been answered
     * @throws StatusException 429 with the seconds after which to try again
     */
    public Runnable enter(User user, String address, RequestInfo request) {
        if (isExempt(user, request)) {
            return () -> {};
        }
        String client = user.name() + " at " + address;
        try {
            awaitToken(client);
            if (request.isLongRunning()) {
                // It would keep its seat for hours; how many it may begin is what its tokens limit.
                return () -> {};
            }
            return switch (seats.take(client, limits.patience())) {
                case SEATED -> seats::leave;
                case QUEUE_FULL -> throw refuse("queue-full", 1);
                case TIME_OUT -> throw refuse("time-out", 1);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiStatus.serviceUnavailable("the server is stopping", 1);
        }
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

    private static boolean isExempt(User user, RequestInfo request) {
        if (user.isIn(User.MASTERS) || user.isIn(GroupAuthorizer.COMPONENTS)) {
            return true;
        }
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
