package dev.highlander.compatibility.site;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.compatibility.RunningCluster;
import dev.highlander.compatibility.SharedCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Verifies that a Java Operator SDK operator behaves the same on Highlander's control plane as on Kubernetes. */
@Timeout(120)
@ExtendWith(SharedCluster.class)
@Tag("long")
class SiteOperatorTest {
    private final RunningCluster cluster;
    private final KubernetesClient client;
    private final String here;
    @SuppressWarnings("NullAway.Init") // made before every test
    private SiteReconciler reconciler;
    @SuppressWarnings("NullAway.Init") // made before every test
    private Operator operator;

    SiteOperatorTest(RunningCluster cluster) throws IOException {
        this.cluster = cluster;
        client = cluster.client();
        here = cluster.namespace("sites");
        try (InputStream definition = SiteOperatorTest.class.getResourceAsStream("/operators/sites.yaml")) {
            client.load(Objects.requireNonNull(definition)).serverSideApply();
        }
    }

    @BeforeEach
    void start() {
        reconciler = new SiteReconciler();
        operator = new Operator(settings -> settings.withKubernetesClient(cluster.client(here)));
        operator.register(reconciler, settings -> settings.settingNamespace(here));
        operator.start();
    }

    @AfterEach
    void stop() {
        operator.stop();
    }

    private void make(String name, String text) {
        Site site = new Site();
        site.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace(here).build());
        Site.Spec spec = new Site.Spec();
        spec.text = text;
        site.setSpec(spec);
        client.resource(site).create();
        eventuallyIgnoringExceptions(() -> assertThat(site(name).getStatus().ready).isEqualTo(1));
    }

    private Site site(String name) {
        return client.resources(Site.class).inNamespace(here).withName(name).require();
    }

    private ConfigMap page(String name) {
        return client.configMaps().inNamespace(here).withName(name + "-page").require();
    }

    private Deployment servers(String name) {
        return client.apps().deployments().inNamespace(here).withName(name).require();
    }

    private Service front(String name) {
        return client.services().inNamespace(here).withName(name).require();
    }

    @Test
    void reconcilesSiteIntoObjectsAndStatus() {
        make("one", "hello");
        eventuallyIgnoringExceptions(() -> assertThat(front("one").getSpec().getClusterIP()).isNotEmpty());
        assertThat(page("one").getMetadata().getOwnerReferences()).singleElement()
                .satisfies(owner -> assertThat(owner.getKind()).isEqualTo("Site"));

        client.resources(Site.class).inNamespace(here).withName("one").edit(site -> {
            site.getSpec().text = "goodbye";
            site.getSpec().replicas = 2;
            return site;
        });
        eventuallyIgnoringExceptions(() -> assertThat(site("one").getStatus()).satisfies(status -> {
            assertThat(status.text).isEqualTo("goodbye");
            assertThat(status.ready).isEqualTo(2);
        }));
    }

    @Test
    void revertsForeignChangeAndKeepsForeignLabel() {
        make("kept", "mine");
        client.configMaps().inNamespace(here).withName("kept-page").edit(page -> new ConfigMapBuilder(page)
                .editMetadata().addToLabels("team", "other").endMetadata().addToData("text", "yours").build());
        eventuallyIgnoringExceptions(() -> assertThat(page("kept").getData()).containsEntry("text", "mine"));
        assertThat(page("kept").getMetadata().getLabels()).containsEntry("team", "other");
    }

    @Test
    void aChangedSecretReplacesTheServers() {
        client.resource(new SecretBuilder().withNewMetadata().withName("key").withNamespace(here).endMetadata()
                .addToStringData("k", "1").build()).create();
        make("safe", "text");
        client.resources(Site.class).inNamespace(here).withName("safe").edit(site -> {
            site.getSpec().secret = "key";
            return site;
        });
        eventuallyIgnoringExceptions(() -> assertThat(secretVersion("safe")).isNotEqualTo("none"));
        String before = secretVersion("safe");
        client.secrets().inNamespace(here).withName("key").edit(secret -> new SecretBuilder(secret)
                .addToStringData("k", "2").build());
        eventuallyIgnoringExceptions(() -> assertThat(secretVersion("safe")).isNotEqualTo(before));
    }

    private String secretVersion(String name) {
        return String.valueOf(
                servers(name).getSpec().getTemplate().getMetadata().getAnnotations().get(Servers.SECRET));
    }

    @Test
    void restartedOperatorRepairsOnlyMissedChanges() {
        make("same", "text");
        make("changed", "before");
        make("robbed", "text");
        eventuallyIgnoringExceptions(() -> assertThat(front("same")).isNotNull());
        eventuallyIgnoringExceptions(() -> assertThat(front("robbed")).isNotNull());
        operator.stop();
        List<String> versions = versions("same");
        client.resources(Site.class).inNamespace(here).withName("changed").edit(site -> {
            site.getSpec().text = "after";
            return site;
        });
        client.services().inNamespace(here).withName("robbed").delete();

        start();
        eventuallyIgnoringExceptions(() -> assertThat(site("changed").getStatus().text).isEqualTo("after"));
        eventuallyIgnoringExceptions(() -> assertThat(front("robbed").getMetadata().getDeletionTimestamp()).isNull());
        assertThat(versions("same")).isEqualTo(versions);
    }

    private List<String> versions(String name) {
        return List.<HasMetadata>of(page(name), servers(name), front(name), site(name)).stream()
                .map(object -> object.getMetadata().getResourceVersion()).toList();
    }

    @Test
    void aDeletedSiteIsCleanedUpAndTakesItsObjectsWithIt() {
        make("gone", "text");
        assertThat(site("gone").getMetadata().getFinalizers()).containsExactly("web.example.com/announced");
        client.resources(Site.class).inNamespace(here).withName("gone").delete();
        eventuallyIgnoringExceptions(
                () -> assertThat(client.resources(Site.class).inNamespace(here).withName("gone").get()).isNull());
        assertThat(reconciler.farewells).contains("gone");
        eventuallyIgnoringExceptions(() -> {
            assertThat(client.configMaps().inNamespace(here).withName("gone-page").get()).isNull();
            assertThat(client.apps().deployments().inNamespace(here).withName("gone").get()).isNull();
            assertThat(client.pods().inNamespace(here).withLabel("site", "gone").list().getItems()).isEmpty();
        });
    }

    @Test
    void aSiteThatWasDeletedWhileTheOperatorWasAwayWaitsForIt() {
        make("late", "text");
        operator.stop();
        client.resources(Site.class).inNamespace(here).withName("late").delete();
        assertThat(site("late").getMetadata().getDeletionTimestamp()).isNotNull();
        start();
        eventuallyIgnoringExceptions(
                () -> assertThat(client.resources(Site.class).inNamespace(here).withName("late").get()).isNull());
        assertThat(reconciler.farewells).contains("late");
    }
}
