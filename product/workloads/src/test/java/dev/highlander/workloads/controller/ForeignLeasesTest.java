package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Request;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.guard.lease.ControllerWitness;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A witness keeps the Leases of its tenant and those that name its place, and a fixed number of others. */
@Tag("long")
class ForeignLeasesTest {
    private static final int MANY = 1_100;

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    @AutoClose
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient client = cluster.client();

    @Test
    void foreignLeasesDoNotEvictTheLeasesThatAWitnessNeeds() {
        create("a-own", "");
        create("a-witnessed", "earlier,here,id-0,127.0.0.1,1,node,");
        IntStream.range(0, MANY).forEach(number -> create("foreign-" + number, "other,there,id-0,127.0.0.1,1,node,"));
        Predicate<String> own = "default/a-own"::equals;
        Promises promises = new Promises(new Witness("self", "here", "id-1", "127.0.0.1", 1, "node", ""), time);

        try (LeaseWatch watch = new LeaseWatch(client, time, own, CompletableFuture.completedFuture(null));
                ControllerWitness witness = new ControllerWitness(new ApiReader(client)::leaseObject, watch, own,
                        promises, time)) {
            witness.start();
            watch.start();
            await().atMost(Duration.ofMinutes(1)).until(watch::synced);
            assertThat(foreign().filter(number -> watch.latest("default/foreign-" + number).isPresent()))
                    .hasSize(1_000);

            IntStream.range(MANY, 2 * MANY).forEach(number -> create("foreign-" + number, ""));
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                    foreign().filter(number -> watch.latest("default/foreign-" + number).isPresent()))
                    .hasSize(1_000).contains(2 * MANY - 1));
            assertThat(foreign())
                    .noneMatch(number -> promises.key(Request.Kind.VOUCH, "default/foreign-" + number).isPresent());
            for (String lease : List.of("default/a-own", "default/a-witnessed")) {
                assertThat(watch.latest(lease)).isPresent();
                assertThat(promises.key(Request.Kind.VOUCH, lease)).contains("key");
            }
            await().until(() -> watch.latest("default/a-own").orElseThrow().record().get(Field.WITNESS_OFFERS)
                    .contains("id-1"));
        }
    }

    private static IntStream foreign() {
        return IntStream.range(0, 2 * MANY);
    }

    private void create(String name, String witnesses) {
        client.resource(new LeaseBuilder().withNewMetadata().withNamespace("default").withName(name)
                .addToLabels(LeaseRecord.LABEL, "true").addToAnnotations(Field.EPOCH.annotation(), "1")
                .addToAnnotations(Field.CLAIM.annotation(), "claim")
                .addToAnnotations(Field.WITNESS_TERMS.annotation(), "claim,15000,key")
                .addToAnnotations(Field.WITNESSES.annotation(), witnesses).endMetadata()
                .withNewSpec().withHolderIdentity("pod").withLeaseDurationSeconds(15).endSpec().build()).create();
    }
}
