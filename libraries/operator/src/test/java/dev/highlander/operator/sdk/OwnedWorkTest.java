package dev.highlander.operator.sdk;

import static dev.highlander.operator.Holding.object;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.operator.Holding;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnedWorkTest {
    private final Holding holding = new Holding();
    private final OwnedWork work = new OwnedWork(holding.share, Metrics.NOOP);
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

    private UpdateControl<?> reconcile(ConfigMap object) throws Exception {
        return work.timeControllerExecution(execution("reconcile", object, UpdateControl.patchStatus(object)));
    }

    @Test
    void anObjectStaysUntilItsStatusIsWritten() throws Exception {
        holding.renew().owns(List.of("a"));
        ConfigMap object = object("a");
        work.reconciliationExecutionStarted(object, Map.of());
        assertThat(reconcile(object).isPatchStatus()).isTrue();
        holding.owns(List.of(), "a");
        assertThat(holding.hasLetGo()).as("the SDK writes the status now").isFalse();
        work.reconciliationExecutionFinished(object, Map.of());
        assertThat(holding.hasLetGo()).isTrue();
        assertThat(done).containsExactly("a");
    }

    @Test
    void whatIsAnothersIsLeftOut() throws Exception {
        holding.renew().owns(List.of("a"));
        ConfigMap object = object("b");
        work.reconciliationExecutionStarted(object, Map.of());
        UpdateControl<?> nothing = reconcile(object);
        assertThat(nothing.isNoUpdate()).isTrue();
        assertThat(nothing.getScheduleDelay()).isEmpty();
        DeleteControl kept = work.timeControllerExecution(execution("cleanup", object, DeleteControl.defaultDelete()));
        assertThat(kept.isRemoveFinalizer()).isFalse();
        work.reconciliationExecutionFinished(object, Map.of());
        assertThat(done).isEmpty();
    }

    @Test
    void aReplicaThatStoodStillLooksAgainInsteadOfActing() throws Exception {
        holding.renew().owns(List.of("a"));
        holding.time.standStill(Holding.LEASE);
        ConfigMap object = object("a");
        work.reconciliationExecutionStarted(object, Map.of());
        assertThat(reconcile(object).getScheduleDelay()).hasValue(1000L);
        work.reconciliationExecutionFinished(object, Map.of());
        assertThat(done).isEmpty();
    }
}
