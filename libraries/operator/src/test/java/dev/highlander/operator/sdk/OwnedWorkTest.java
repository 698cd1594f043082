package dev.highlander.operator.sdk;

import static dev.highlander.operator.Holding.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.operator.Holding;
import dev.highlander.operator.sdk.SdkApi.Hook;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OwnedWorkTest {
    private final Holding holding = new Holding();
    private final SdkApi sdk = SdkApi.find();
    private final Metrics work = OwnedWork.around(Metrics.NOOP, sdk, holding.share);
    private final List<String> done = new ArrayList<>();

    /** What the SDK hands to its metrics: the reconciler's work, and what it answers. */
    private <T> Metrics.ControllerExecution<T> execution(String name, ConfigMap object, T result) {
        return new Metrics.ControllerExecution<>() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public String controllerName() {
                return "test";
            }

            @Override
            public String successTypeName(T outcome) {
                return "done";
            }

            @Override
            public ResourceID resourceID() {
                return ResourceID.fromResource(object);
            }

            @Override
            public Map<String, Object> metadata() {
                return Map.of();
            }

            @Override
            public T execute() {
                done.add(object.getMetadata().getName());
                return result;
            }
        };
    }

    /** Calls a hook by the name that it has in this version of the SDK. */
    private void call(Hook hook, ConfigMap object) throws Exception {
        Method method = Stream.of(Metrics.class.getMethods()).filter(one -> sdk.hook(one).equals(Optional.of(hook)))
                .findFirst().orElseThrow();
        Object[] arguments = new Object[method.getParameterCount()];
        arguments[0] = object;
        arguments[arguments.length - 1] = Map.of();
        method.invoke(work, arguments);
    }

    private UpdateControl<?> reconcile(ConfigMap object) throws Exception {
        return work.timeControllerExecution(execution("reconcile", object, UpdateControl.patchStatus(object)));
    }

    @Test
    void anObjectStaysUntilItsStatusIsWritten() throws Exception {
        holding.renew().owns(List.of("a"));
        ConfigMap object = object("a");
        call(Hook.STARTED, object);
        assertThat(reconcile(object).isPatchStatus()).isTrue();
        holding.owns(List.of(), "a");
        assertThat(holding.hasLetGo()).as("the SDK writes the status now").isFalse();
        call(Hook.FINISHED, object);
        assertThat(holding.hasLetGo()).isTrue();
        assertThat(done).containsExactly("a");
    }

    @Test
    void aRetryWaitsUntilTheFailedReconciliationHasGivenUpItsPermit() throws Exception {
        holding.renew().owns(List.of("a"));
        ConfigMap object = object("a");
        call(Hook.STARTED, object);
        FutureTask<UpdateControl<?>> retry = new FutureTask<>(() -> {
            call(Hook.STARTED, object);
            return reconcile(object);
        });
        Thread thread = Thread.ofPlatform().daemon().start(retry);
        await().pollInterval(Duration.ofMillis(5)).until(() -> thread.getState() == Thread.State.WAITING);
        assertThat(done).isEmpty();
        call(Hook.FINISHED, object);
        assertThat(retry.get().isPatchStatus()).isTrue();
    }

    @Test
    void skipsObjectsOwnedByAnotherShard() throws Exception {
        holding.renew().owns(List.of("a"));
        ConfigMap object = object("b");
        call(Hook.STARTED, object);
        UpdateControl<?> nothing = reconcile(object);
        assertThat(nothing.isNoUpdate()).isTrue();
        assertThat(nothing.getScheduleDelay()).isEmpty();
        DeleteControl kept = work.timeControllerExecution(execution("cleanup", object, DeleteControl.defaultDelete()));
        assertThat(kept.isRemoveFinalizer()).isFalse();
        call(Hook.FINISHED, object);
        assertThat(done).isEmpty();
    }

    @Test
    void pausedReplicaReschedulesInsteadOfReconciling() throws Exception {
        holding.renew().owns(List.of("a"));
        holding.time.pause(Holding.LEASE);
        ConfigMap object = object("a");
        call(Hook.STARTED, object);
        assertThat(reconcile(object).getScheduleDelay()).hasValue(1000L);
        call(Hook.FINISHED, object);
        assertThat(done).isEmpty();
    }

    @Test
    void anExecutionThatWasNotAnnouncedIsRefused() {
        holding.renew().owns(List.of("a"));
        assertThatThrownBy(() -> reconcile(object("a"))).hasMessageContaining("has no permit");
        assertThat(done).isEmpty();
    }
}
