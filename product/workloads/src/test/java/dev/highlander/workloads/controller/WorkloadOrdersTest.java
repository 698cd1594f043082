package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.pipeline.desired.Overrides;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WorkloadOrdersTest {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.PROCESS, "default", "p");
    private static final Workload ENTRY = Workloads.process("{name: p, image: busybox, command: [sleep, '1']}");
    private static final String MAP = "configmaps/default/highlander-interventions-default";

    private final CrashTestCluster cluster = new CrashTestCluster();
    private final SystemTime time = new SystemTime("test-time");
    private final List<AutoCloseable> closed = new ArrayList<>();
    private final KubernetesClient person = cluster.client("person");

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : closed.reversed()) {
            each.close();
        }
        person.close();
        cluster.close();
        time.close();
    }

    @Test
    void aSuspensionSurvivesALeaderChangeAndAnyControllerCanResumeIt() {
        WorkloadController first = lead(1, ENTRY);
        await().until(() -> cluster.processes().size() == 1);
        assertThat(first.orders().by("ops").suspend(KEY))
                .isEqualTo("process default/p is suspended: its program stops");
        await().until(() -> cluster.keys("pods").isEmpty() && phase(first) == Phase.Suspended);
        assertThat(first.orders().by("support").suspend(KEY)).isEqualTo("process default/p was suspended already");
        first.close();

        WorkloadController next = lead(2, ENTRY);
        await().until(() -> next.queries().synced() && phase(next) == Phase.Suspended);
        IdleControllers.reconcileAll(person, next);
        assertThat(cluster.keys("pods")).isEmpty();

        WorkloadController standby = start(3, ENTRY);
        await().until(standby.queries()::synced);
        assertThat(List.of(next, standby)).map(WorkloadOrdersTest::suspendedBy).containsExactly("ops", "ops");
        assertThat(standby.orders().resume(KEY)).isEqualTo("process default/p is resumed");
        await().until(() -> cluster.processes().size() == 1);
        assertThat(standby.orders().resume(KEY)).isEqualTo("process default/p was not suspended");
        assertThat(Objects.requireNonNull(cluster.object(MAP)).path("data")).isEmpty();
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aRestartReplacesThePodOnceWithoutOverlap() {
        WorkloadController controller = lead(1, ENTRY);
        await().until(() -> cluster.processes().size() == 1);
        String old = uid();
        cluster.holdEnds(true);
        controller.orders().restart(KEY);
        await().until(() -> pod().at("/metadata/deletionTimestamp").isTextual());
        assertThat(uid()).isEqualTo(old);
        cluster.holdEnds(false);
        await().until(() -> !uid().isEmpty() && !uid().equals(old) && cluster.processes().size() == 1);
        String anew = uid();
        controller.close();

        WorkloadController next = lead(2, ENTRY);
        await().until(
                () -> next.queries().synced() && pod().at("/metadata/labels/controller-id").asText().equals("c-2"));
        assertThat(uid()).as("the next owner does not do it again").isEqualTo(anew);
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void pausesOfAWorkloadAndOfItsTenantEndSeparatelyAndRefuseARestart() {
        WorkloadOrders orders = start(1, ENTRY).orders();
        assertThat(orders.pause(KEY, "disk check")).contains("is paused: its program runs on");
        assertThat(orders.pause(KEY, "other")).contains("was paused already, since 20").endsWith(": disk check");
        assertThatThrownBy(() -> orders.restart(KEY)).hasMessageEndingWith("`highlander unpause default/p`");
        assertThat(orders.pauseTenant("")).startsWith("tenant default is paused");
        await().until(() -> orders.tenantPause().isPresent());
        assertThatThrownBy(() -> orders.restart(KEY)).hasMessageEndingWith("`highlander unpause --all`");
        assertThat(orders.unpauseTenant()).endsWith("still paused by name: process default/p");

        orders.pauseTenant("");
        assertThat(orders.unpause(KEY)).contains("stays paused with tenant default");
        assertThat(orders.unpauseTenant()).endsWith("go ahead");
        assertThat(orders.unpause(KEY)).isEqualTo("process default/p was not paused");
        assertThat(Objects.requireNonNull(cluster.object(MAP)).path("data")).isEmpty();
    }

    @Test
    void aPauseNeedsAWorkloadAndAShortReason() {
        WorkloadOrders orders = start(1, ENTRY).orders();
        for (String reason : List.of("x".repeat(201), "two\nlines")) {
            assertThatThrownBy(() -> orders.pause(KEY, reason)).hasMessageContaining("one line of at most 200");
        }
        assertThatThrownBy(() -> orders.pause(new WorkloadKey(WorkloadKind.PROCESS, "default", "q"), ""))
                .isInstanceOf(OrderRefusedException.class);
        assertThat(cluster.object(MAP)).isNull();
    }

    @Test
    void aMalformedEntryIsAPauseThatReachesTheListenersAndSurvivesOtherOrders() {
        List<WorkloadKey> changed = new CopyOnWriteArrayList<>();
        AtomicInteger tenantChanges = new AtomicInteger();
        try (Informers informers = new Informers()) {
            Overrides overrides = new Overrides(informers, person,
                    WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", true), changed::add);
            overrides.onTenantPause(tenantChanges::incrementAndGet);
            person.resource(new ConfigMapBuilder().withNewMetadata().withNamespace("default")
                    .withName("highlander-interventions-default").endMetadata()
                    .addToData("paused.process.default.p", "{").addToData("paused", "").build()).create();
            await().until(() -> changed.contains(KEY) && tenantChanges.get() == 1);
            assertThat(overrides.pause(KEY).map(Pause::tenant)).contains(true);

            overrides.change(KEY, _ -> new Overrides.Entry(true, "", ""));
            assertThat(overrides.removePause(Optional.empty()).removed()).isTrue();
            await().until(() -> tenantChanges.get() == 2);
            assertThat(overrides.pause(KEY).map(Pause::tenant)).contains(false);
        }
    }

    @Test
    void aCommandForACustomResourceIsWrittenToItsSpec() throws Exception {
        ObjectNode resource = (ObjectNode) new ObjectMapper().readTree("""
                {"apiVersion": "highlander.plexobject.io/v1", "kind": "WorkloadProcess", "metadata": {"name": "p"},
                 "spec": {"image": "busybox", "script": {"commands": ["date"]}}}
                """);
        person.raw("/apis/highlander.plexobject.io/v1/namespaces/default/workloadprocesses", "POST", resource);
        WorkloadController controller = lead(1);
        await().until(() -> cluster.processes().size() == 1);
        String old = uid();
        controller.orders().restart(KEY);
        await().until(() -> !uid().isEmpty() && !uid().equals(old) && cluster.processes().size() == 1);
        controller.orders().suspend(KEY);
        assertThat(custom().at("/spec/suspend").asBoolean()).isTrue();
        await().until(() -> cluster.keys("pods").isEmpty() && phase(controller) == Phase.Suspended);
        assertThatThrownBy(() -> controller.orders().restart(KEY)).isInstanceOf(OrderRefusedException.class)
                .hasMessageContaining("is suspended; start it with `highlander resume p`");
        controller.orders().resume(KEY);
        await().until(() -> cluster.processes().size() == 1);
        assertThat(custom().at("/spec/suspend").asBoolean()).isFalse();
        assertThat(cluster.object(MAP)).isNull();
    }

    @Test
    void aCustomResourceNamesWhoSuspendedItUntilItsSpecIsEdited() {
        person.raw("/apis/highlander.plexobject.io/v1/namespaces/default/workloadprocesses", "POST", """
                {"apiVersion": "highlander.plexobject.io/v1", "kind": "WorkloadProcess", "metadata": {"name": "p"},
                 "spec": {"image": "busybox"}}
                """);
        WorkloadController standby = start(1);
        await().until(() -> standby.queries().synced() && !standby.queries().reports().isEmpty());
        standby.orders().by("ops").suspend(KEY);
        await().until(() -> suspendedBy(standby).equals("ops"));

        for (boolean suspend : List.of(false, true)) {
            person.resources(WorkloadProcess.class).inNamespace("default").withName("p")
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"suspend\":" + suspend + "}}");
            await().until(() -> standby.queries().inspect(KEY).spec().orElseThrow().template().suspend() == suspend);
            assertThat(suspendedBy(standby)).isEmpty();
        }
    }

    @Test
    void anInapplicableCommandIsRejectedWithARemedy() {
        Workload stopped = Workloads.process("{name: p, image: busybox, suspend: true}");
        Workload cron = Workloads.of(WorkloadKind.CRON_JOB, "{name: c, image: busybox, schedule: '@daily'}");
        WorkloadController controller = start(1, stopped, cron);
        await().until(controller.queries()::synced);
        assertThatThrownBy(() -> controller.orders().resume(KEY)).isInstanceOf(OrderRefusedException.class)
                .hasMessageContaining("suspended by test.yaml:1:1 itself").hasMessageContaining("remove that setting");
        assertThatThrownBy(() -> controller.orders().restart(cron.key())).isInstanceOf(OrderRefusedException.class)
                .hasMessageContaining("`highlander run c`");
        assertThatThrownBy(() -> controller.orders().run(KEY)).isInstanceOf(OrderRefusedException.class)
                .hasMessageContaining("is not a cron job");
        assertThatThrownBy(() -> controller.orders().suspend(new WorkloadKey(WorkloadKind.SERVICE, "default", "p")))
                .isInstanceOf(OrderRefusedException.class).hasMessage("nobody wants service default/p");
    }

    @Test
    void anUnreadableEntryIsReportedAndNeitherStopsNorStartsAnything() {
        WorkloadController controller = lead(1, ENTRY);
        await().until(() -> cluster.processes().size() == 1);
        String old = uid();
        controller.orders().suspend(KEY);
        await().until(() -> cluster.keys("pods").isEmpty());
        cluster.edit(MAP, map -> map.withObject("/data").put("process.default.p", "{suspended: perhaps"));
        await().until(() -> phase(controller) == Phase.Refused);
        assertThat(controller.queries().reports().getFirst().status().lastError())
                .contains("ConfigMap default/highlander-interventions-default has `{suspended: perhaps`");
        assertThat(cluster.keys("pods")).isEmpty();
        controller.orders().resume(KEY);
        await().until(() -> cluster.processes().size() == 1 && !uid().equals(old));
    }

    private WorkloadController lead(long epoch, Workload... entries) {
        WorkloadController controller = start(epoch, entries);
        controller.lead(new Believer(epoch));
        return controller;
    }

    private WorkloadController start(long number, Workload... entries) {
        KubernetesClient client = cluster.client("c-" + number);
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c-" + number, "test", "default"), "default", true),
                List.of(entries), ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
        closed.add(client);
        closed.add(controller);
        return controller;
    }

    private static String suspendedBy(WorkloadController controller) {
        return String.valueOf(controller.queries().reports().getFirst().details().getOrDefault("suspendedBy", ""));
    }

    private static Phase phase(WorkloadController controller) {
        return controller.queries().reports().getFirst().status().phase();
    }

    private JsonNode pod() {
        return Objects.requireNonNullElse(cluster.object("pods/default/p-pod"), new ObjectMapper().createObjectNode());
    }

    private String uid() {
        return pod().at("/metadata/uid").asText();
    }

    private JsonNode custom() {
        return Objects.requireNonNull(cluster.object("workloadprocesses/default/p"));
    }
}
