package dev.highlander.compatibility.fleet;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.compatibility.RunningCluster;
import dev.highlander.compatibility.SharedCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs two Java Operator SDK replicas with leader election. */
@Timeout(120)
@ExtendWith(SharedCluster.class)
@Tag("long")
class FleetOperatorTest {
    private final RunningCluster cluster;
    private final KubernetesClient client;
    private final String here;

    FleetOperatorTest(RunningCluster cluster) throws IOException {
        this.cluster = cluster;
        client = cluster.client();
        here = cluster.namespace("fleets");
        try (InputStream definition = FleetOperatorTest.class.getResourceAsStream("/operators/fleets.yaml")) {
            client.load(Objects.requireNonNull(definition)).serverSideApply();
        }
    }

    private Operator start(String name) {
        Operator operator = new Operator(settings -> settings.withKubernetesClient(cluster.client(here))
                .withLeaderElectionConfiguration(LeaderElectionConfigurationBuilder
                        .aLeaderElectionConfiguration("fleets").withLeaseNamespace(here).withIdentity(name)
                        .withLeaseDuration(Duration.ofSeconds(3)).withRenewDeadline(Duration.ofSeconds(2))
                        .withRetryPeriod(Duration.ofMillis(500)).withExitOnStopLeading(false).build()));
        operator.register(new FleetReconciler(name), settings -> settings.settingNamespace(here));
        operator.start();
        return operator;
    }

    private void want(boolean harbour, String... ships) {
        Fleet fleet = new Fleet();
        fleet.setMetadata(new ObjectMetaBuilder().withName("f").withNamespace(here).build());
        Fleet.Spec spec = new Fleet.Spec();
        spec.ships = List.of(ships);
        spec.harbour = harbour;
        fleet.setSpec(spec);
        client.resource(fleet).fieldManager("owner").forceConflicts().serverSideApply();
    }

    private void seen(String admiral, boolean harbour, String... ships) {
        eventuallyIgnoringExceptions(() -> {
            assertThat(client.configMaps().inNamespace(here).list().getItems())
                    .filteredOn(map -> map.getMetadata().getName().startsWith("f-"))
                    .extracting(map -> map.getData().get("name")).containsExactlyInAnyOrder(ships);
            assertThat(client.serviceAccounts().inNamespace(here).withName("f-harbour").get() != null)
                    .isEqualTo(harbour);
            Fleet.Status status = client.resources(Fleet.class).inNamespace(here).withName("f").require().getStatus();
            assertThat(status.admiral).isEqualTo(admiral);
            assertThat(status.ships).isEqualTo(ships.length);
        });
    }

    @Test
    void theLeaderActsAndTheNextOneTakesOver() {
        Operator first = start("first");
        eventuallyIgnoringExceptions(
                () -> assertThat(client.leases().inNamespace(here).withName("fleets").get().getSpec()
                        .getHolderIdentity()).isEqualTo("first"));
        Operator second = start("second");
        try {
            want(true, "ada", "bee", "cat");
            seen("first", true, "ada", "bee", "cat");
            want(false, "bee", "dog");
            seen("first", false, "bee", "dog");

            first.stop();
            want(true, "eve");
            seen("second", true, "eve");

            client.resources(Fleet.class).inNamespace(here).withName("f").delete();
            eventuallyIgnoringExceptions(() -> {
                assertThat(client.resources(Fleet.class).inNamespace(here).withName("f").get()).isNull();
                assertThat(client.configMaps().inNamespace(here).withName("f-eve").get()).isNull();
                assertThat(client.serviceAccounts().inNamespace(here).withName("f-harbour").get()).isNull();
            });
        } finally {
            first.stop();
            second.stop();
        }
    }
}
