package dev.highlander.operator.sdk;

import dev.highlander.operator.ShardAssignment;
import dev.highlander.operator.sdk.SdkApi.Hook;
import dev.highlander.sharding.worker.Permit;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.monitoring.Metrics.ControllerExecution;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Restricts a Java Operator SDK controller to the resources that are assigned to this replica.
 *
 * <p>A resource must not move to another replica until the SDK has written its status and finalizers, which happens
 * after the reconciler's method returns. The SDK's metrics callbacks span exactly that period, so this class hooks into
 * them. One callback also wraps the reconciliation and its workflows, and can therefore skip them. The hook is a
 * dynamic proxy, because the callbacks differ between SDK versions ({@link SdkApi}).
 */
final class OwnedWork implements InvocationHandler {
    private static final String RECONCILE = "reconcile";
    private static final Duration UNTIL_PROVEN = Duration.ofSeconds(1);
    private static final ThreadLocal<Work> CURRENT = new ThreadLocal<>();

    private final SdkApi sdk;
    private final ShardAssignment assignment;
    private final Metrics others;
    /** By controller and resource. The SDK can begin the next reconciliation before it has announced the end of the last. */
    private final Map<List<Object>, CompletableFuture<Void>> ends = new ConcurrentHashMap<>();

    /** One reconciliation on the current thread, with its permit if it got one. */
    private static final class Work {
        final HasMetadata resource;
        final List<Object> key;
        final CompletableFuture<Void> end = new CompletableFuture<>();
        Optional<Permit> permit = Optional.empty();
        boolean failed;

        /** The metadata of the metrics name the controller. */
        Work(HasMetadata resource, Object metadata) {
            this.resource = resource;
            this.key = List.of(metadata, ResourceID.fromResource(resource));
        }
    }

    private OwnedWork(SdkApi sdk, ShardAssignment assignment, Metrics others) {
        this.sdk = sdk;
        this.assignment = assignment;
        this.others = others;
    }

    /** Wraps the operator's own metrics, which still receive every call. */
    static Metrics around(Metrics others, SdkApi sdk, ShardAssignment assignment) {
        return (Metrics) Proxy.newProxyInstance(Metrics.class.getClassLoader(), new Class<?>[]{Metrics.class},
                new OwnedWork(sdk, assignment, others));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        Optional<Hook> hook = sdk.hook(method);
        if (hook.isEmpty()) {
            return forward(method, arguments);
        }
        Work work = CURRENT.get();
        return switch (hook.get()) {
            case STARTED -> {
                begin(new Work((HasMetadata) arguments[0], arguments[arguments.length - 1]));
                yield forward(method, arguments);
            }
            case EXECUTE -> {
                ControllerExecution<?> execution = (ControllerExecution<?>) arguments[0];
                if (work == null) {
                    throw new IllegalStateException("not reconciled: " + execution.resourceID()
                            + " has no permit, because the Java Operator SDK did not announce its start on this thread");
                }
                yield work.permit.isPresent()
                        ? forward(method, arguments)
                        : leftOut(execution.name(), assignment.isMine(work.resource));
            }
            case FAILED -> {
                if (work != null) {
                    work.failed = true;
                }
                yield forward(method, arguments);
            }
            case FINISHED -> {
                CURRENT.remove();
                try {
                    yield forward(method, arguments);
                } finally {
                    if (work != null) {
                        end(work);
                    }
                }
            }
        };
    }

    /**
     * Waits for the resource's previous reconciliation to end, and then requests a permit. Without the wait this one
     * could be skipped, which the SDK treats as a success and does not retry.
     */
    private void begin(Work work) {
        CURRENT.set(work);
        CompletableFuture<Void> previous = ends.put(work.key, work.end);
        if (previous != null) {
            previous.join();
        }
        work.permit = assignment.tryAcquire(work.resource);
    }

    private void end(Work work) {
        try {
            work.permit.ifPresent(permit -> assignment.release(permit, !work.failed));
        } finally {
            ends.remove(work.key, work.end);
            work.end.complete(null);
        }
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(others, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /**
     * Returns the result of a skipped reconciliation or cleanup.
     *
     * @param unproven whether the resource is still assigned to this replica, whose lease has expired; it is then
     *     rescheduled
     */
    private static Object leftOut(String name, boolean unproven) {
        if (name.equals(RECONCILE)) {
            UpdateControl<?> nothing = UpdateControl.noUpdate();
            return unproven ? nothing.rescheduleAfter(UNTIL_PROVEN) : nothing;
        }
        DeleteControl nothing = DeleteControl.noFinalizerRemoval();
        return unproven ? nothing.rescheduleAfter(UNTIL_PROVEN) : nothing;
    }
}
