package dev.highlander.controlplane.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.builtin.BuiltInKinds;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.ownership.time.ManualTime;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test plays the scheduler: the CPUs are overloaded for as long as it does not run the probe. */
@Timeout(120)
class FlowControlTest {
    private static final int QUEUE = 2;
    private static final List<Kind> KINDS = BuiltInKinds.load();
    private static final User ADMIN = user("admin", User.MASTERS);
    private static final User JANE = user("jane", "developers");
    private static final User CONTROLLER = user("controller", GroupAuthorizer.COMPONENTS);
    private static final RequestInfo LIST = request("list", "configmaps");

    private final ManualTime time = new ManualTime();
    private final Queue<Runnable> runQueue = new ArrayDeque<>();
    private final FlowControl flow = new FlowControl(new FlowLimits(1000, 1000, 10, QUEUE, Duration.ofHours(1)), time,
            new PrometheusRegistry(), runQueue::add);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private int port;

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void requestsWaitWhileTheCpusAreOverloadedAndThenAllGoOn() throws Exception {
        overload();
        List<Future<?>> requests = queue(ADMIN, 2 * QUEUE);
        assertThat(requests).noneMatch(Future::isDone);

        runQueue.remove().run();
        for (Future<?> request : requests) {
            request.get();
        }
        assertThat(flow.waiting()).isZero();
    }

    @Test
    void aClientsConnectionsShareOneRateLimit() {
        FlowControl limited = new FlowControl(new FlowLimits(0.001, 1, 10, QUEUE, Duration.ofSeconds(1)), time,
                new PrometheusRegistry(), runQueue::add);
        limited.enter(JANE, connection(), null, LIST).run();
        limited.enter(JANE, new Peer("10.0.0.2:1", null, null), null, LIST).run();

        assertThatThrownBy(() -> limited.enter(JANE, connection(), null, LIST)).isInstanceOfSatisfying(
                StatusException.class, rejected -> assertThat(rejected.status().code()).isEqualTo(429));
    }

    @Test
    void aLastingFloodIsCutToTheQueueLimitOverAllItsConnectionsAndOthersAreNot() throws Exception {
        overload();
        List<Future<?>> flood = queue(ADMIN, 2 * QUEUE);
        time.pass(FlowControl.BURST);

        assertThatThrownBy(() -> enter(ADMIN, LIST)).isInstanceOfSatisfying(StatusException.class, rejected -> {
            assertThat(rejected.status().code()).isEqualTo(429);
            assertThat(rejected.status().details()).hasFieldOrPropertyWithValue("retryAfterSeconds", 1);
        });
        for (Future<?> excess : flood.subList(QUEUE, flood.size())) {
            assertThatThrownBy(excess::get).hasCauseInstanceOf(StatusException.class);
        }
        Future<?> other = threads.submit(() -> enter(JANE, LIST));
        awaitWaiting(QUEUE + 2);

        runQueue.remove().run();
        other.get();
        for (Future<?> kept : flood.subList(0, QUEUE)) {
            kept.get();
        }
    }

    @Test
    void leaseNodeAndHealthRequestsSkipTheQueue() {
        overload();
        queue(ADMIN, QUEUE);

        enter(ADMIN, request("update", "leases"));
        enter(JANE, request("update", "leases"));
        enter(user("system:node:a", "system:nodes"), request("patch", "nodes"));
        enter(JANE, new RequestInfo.NonResource("/livez", "get", Query.parse(""), null));
        enter(CONTROLLER, LIST);
        flow.enter(ADMIN, new Peer("local", null, new TrustedUser("admin", ADMIN.groups())), null, LIST).run();
        assertThat(flow.waiting()).isEqualTo(QUEUE + 1);
    }

    @Test
    void administratorsHaveABoundedNumberOfSeatsThatOthersCannotFill() throws Exception {
        for (int i = 0; i < 10; i++) {
            flow.enter(JANE, connection(), null, LIST);
        }
        List<Runnable> inFlight = new ArrayList<>();
        for (int i = 0; i < FlowLimits.DEFAULT.seats(); i++) {
            inFlight.add(flow.enter(ADMIN, connection(), null, LIST));
        }
        Future<?> next = threads.submit(() -> enter(ADMIN, LIST));
        awaitWaiting(1);

        inFlight.getFirst().run();
        next.get();
    }

    @Test
    void anIdleServerSendsNoProbes() {
        enter(ADMIN, LIST);
        time.pass(SchedulingDelay.PROBE_INTERVAL);
        runQueue.remove().run();
        time.pass(Duration.ofMinutes(1));
        assertThat(runQueue).isEmpty();
    }

    @Test
    void onlyTheControlPlanesSingleRequestsOfLowestUrgencyAreBackgroundSteps() {
        enter(JANE, LIST);
        RequestInfo delete = request("delete", "configmaps");
        flow.enter(JANE, connection(), "u=7", delete);
        flow.enter(CONTROLLER, connection(), null, delete);
        flow.enter(CONTROLLER, connection(), "u=7", request("watch", "configmaps"));
        flow.enter(CONTROLLER, connection(), "u=7", request("deletecollection", "configmaps"));
        assertThat(flow.background().free()).isEqualTo(BackgroundWork.STEPS_WHEN_IDLE);

        Runnable leave = flow.enter(CONTROLLER, connection(), "u=7", delete);
        assertThat(flow.background().free()).isZero();
        leave.run();
        assertThat(flow.background().free()).isEqualTo(BackgroundWork.STEPS_WHEN_IDLE);
    }

    /** Makes the probe overdue, with one request waiting at the head of the queue. */
    private void overload() {
        enter(JANE, LIST);
        time.pass(SchedulingDelay.PROBE_INTERVAL.plus(SchedulingDelay.LIMIT).plusNanos(1));
        var _ = threads.submit(() -> enter(JANE, LIST));
        awaitWaiting(1);
    }

    private List<Future<?>> queue(User user, int count) {
        List<Future<?>> requests = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            requests.add(threads.submit(() -> enter(user, LIST)));
            awaitWaiting(1 + i);
        }
        return requests;
    }

    private void awaitWaiting(int count) {
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1)).until(() -> flow.waiting() == count);
    }

    private void enter(User user, RequestInfo request) {
        flow.enter(user, connection(), null, request).run();
    }

    private synchronized Peer connection() {
        return new Peer("10.0.0.1:" + ++port, null, null);
    }

    private static User user(String name, String group) {
        return new User(name, "", List.of(group), Map.of());
    }

    private static RequestInfo request(String verb, String resource) {
        Kind kind = KINDS.stream().filter(one -> one.plural().equals(resource)).findFirst().orElseThrow();
        return new RequestInfo.Resource("/" + resource, verb, Query.parse(""), kind, "", "", "");
    }
}
