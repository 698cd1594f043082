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
 * Lets a controller reconcile what this replica owns, and nothing else.
 *
 * <p>The SDK tells its metrics when the work on a resource begins and when it has ended, with all that follows from it written: status, finalizers, the
 * resource itself. That is exactly as long as the resource must not change hands, and longer than a reconciler's own method. The metrics also run the
 * reconciliation, workflows included, and so can leave it out. They are a proxy, because their methods differ between versions ({@link SdkApi}).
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

    /** What a thread does: with leave, or without it. */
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

    /** Metrics in front of the operator's own, which still get every call. */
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

    /** A resource that is still claimed would be left out, which the SDK takes for a success that ends its retries. */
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
     * Nothing is to be done.
     *
     * @param unproven whether the resource is this replica's still, which only cannot renew its lease: then it looks again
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
