package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cache keeps the tenant's objects and events, and a fixed number of other people's. */
@Timeout(180)
@Tag("long")
class ForeignObjectsTest {
    private static final int MANY = 600;

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    ForeignObjectsTest() throws InterruptedException {}

    @Test
    void theCacheOfForeignObjectsIsBoundedForListsAndWatches() {
        cluster.apply(WorkloadKind.PROCESS, "own", "image: app, args: [own]");
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("own").phase() == Phase.Running);
        Pod own = cluster.kubelet.running("own").getFirst();
        cluster.stopLeader();
        cluster.warn(own, "Evicted", "listed");
        IntStream.range(0, MANY).forEach(this::createForeign);

        try (ControllerContext context = new ControllerContext(cluster.client, ControllerContext.Access.CLUSTER,
                WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", true),
                ControllerEnvironment.of(cluster.clock, cluster.time), new WorkloadListener() {}, _ -> {}, _ -> {})) {
            cluster.until("it has listed", context.informers::synced);
            assertKeeps(context, own);

            IntStream.range(MANY, MANY + 50).forEach(this::createForeign);
            cluster.until("it has watched", () -> context.cache.warnings().isEvicted("uid-" + (MANY + 49))
                    && context.cache.record("default", "foreign-" + (MANY + 49)).isPresent());
            assertKeeps(context, own);
        }
    }

    private static void assertKeeps(ControllerContext context, Pod own) {
        assertThat(context.cache.warnings().isEvicted(own.getMetadata().getUid())).isTrue();
        // The newest may have arrived before the oldest has gone.
        assertThat(IntStream.range(0, 2 * MANY).filter(i -> context.cache.warnings().isEvicted("uid-" + i)).count())
                .isLessThanOrEqualTo(501);
        assertThat(context.cache.records().count()).isLessThanOrEqualTo(201);
    }

    private void createForeign(int number) {
        cluster.warn(new PodBuilder().withNewMetadata().withNamespace("default").withName("foreign-" + number)
                .withUid("uid-" + number).endMetadata().build(), "Evicted", "of somebody else");
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("foreign-" + number)
                .addToLabels(Marks.MANAGED_BY, Marks.MANAGER).addToLabels(Marks.TENANT, "other").build());
        cluster.client.resource(record).create();
    }
}
