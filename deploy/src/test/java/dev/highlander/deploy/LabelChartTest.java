package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The chart's objects for the guard's label, in our own API server. No pod runs there, so every call of a webhook fails. */
@Tag("integration")
class LabelChartTest {
    private static final String NAME = "k8-highlander-webhook.system.highlander.plexobject.io";

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient admin = cluster.client();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void onlyALabelledTemplateThatChangesNeedsAController() {
        admin.resource(set("true", "")).serverSideApply();
        HelmRelease release = HelmRelease.install(cluster, "k8-highlander", "system", Map.of());

        admin.resource(set("true", "note: any")).serverSideApply();
        assertThatThrownBy(
                () -> admin.resource(set("true", "inject.highlander.plexobject.io/passive: log")).serverSideApply())
                .hasMessageContaining("failed calling webhook");
        admin.resource(set("false", "")).serverSideApply();
        assertThatThrownBy(() -> admin.resource(set("true", "")).serverSideApply())
                .hasMessageContaining("failed calling webhook");

        release.uninstall();
        admin.resource(set("true", "")).serverSideApply();
        assertThat(admin.admissionRegistration().v1().mutatingWebhookConfigurations().list().getItems()).isEmpty();
        assertThat(admin.admissionRegistration().v1().validatingAdmissionPolicies().withName(NAME).get()).isNull();
    }

    @Test
    void neitherARollbackOfAnInjectedObjectNorTheRemovalOfAGuardNeedsAController() {
        String injected = "highlander.plexobject.io/injected: 'true'";
        String former = "highlander.plexobject.io/former-images: 'db:1@sha256:a'";
        admin.resource(set("labelled", "", "highlander.plexobject.io/guard: 'true'", "image: 'db:1'")).create();
        admin.resource(set("injected", former, injected, "image: 'db:1@sha256:b'")).create();
        HelmRelease.install(cluster, "k8-highlander", "system", Map.of());

        assertThat(List.of(set("injected", former, injected, "image: 'db:1@sha256:a'"),
                set("injected", "", "", "image: 'db:1'"), set("labelled", "", "", "image: 'db:1'")))
                .allSatisfy(update -> assertThatCode(() -> admin.resource(update).update()).doesNotThrowAnyException());
    }

    @Test
    void theControllersMayChangeOnlyTheCaBundleAndAnUpgradeKeepsIt() {
        HelmRelease release = HelmRelease.install(cluster, "k8-highlander", "system", Map.of());
        KubernetesClient account = cluster.client("system:serviceaccount:system:k8-highlander", "system:authenticated");
        var webhooks = account
                .resource(admin.admissionRegistration().v1().mutatingWebhookConfigurations().withName(NAME).require());
        String patch = "[{\"op\": \"add\", \"path\": \"/webhooks/0/%s\", \"value\": \"abcd\"}]";

        webhooks.patch(PatchContext.of(PatchType.JSON), patch.formatted("clientConfig/caBundle"));
        for (String field : List.of("clientConfig/service/name", "rules/0/resources/-",
                "objectSelector/matchLabels/other")) {
            assertThatThrownBy(() -> webhooks.patch(PatchContext.of(PatchType.JSON), patch.formatted(field)))
                    .hasMessageContaining("only the caBundle");
        }
        release.upgrade(Map.of("allNamespaces", "true"));
        assertThat(admin.admissionRegistration().v1().mutatingWebhookConfigurations().withName(NAME).require()
                .getWebhooks()
                .getFirst().getClientConfig().getCaBundle()).isEqualTo("abcd");
    }

    @Test
    @Tag("long")
    void theControllersHaveAPriorityUnlessTheValuesSayOtherwise() {
        HelmRelease release = HelmRelease.install(cluster, "k8-highlander", "system", Map.of());
        assertThat(admin.raw("/apis/scheduling.k8s.io/v1/priorityclasses/" + priorityClass())).contains("1000000000",
                "Never");
        release.upgrade(Map.of("createPriorityClass", "false"));
        assertThat(priorityClass()).isNull();
        release.upgrade(Map.of("createPriorityClass", "true", "priorityClassName", "own"));
        assertThat(priorityClass()).isEqualTo("own");
    }

    private @Nullable String priorityClass() {
        return admin.apps().deployments().inNamespace("system").withName("k8-highlander").require().getSpec()
                .getTemplate().getSpec().getPriorityClassName();
    }

    private static String set(String label, String annotation) {
        return set("db", annotation, "highlander.plexobject.io/guard: '" + label + "'", "image: db");
    }

    private static String set(String name, String annotation, String label, String container) {
        return """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %s, namespace: default, annotations: {%s}}
                spec:
                  serviceName: db
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata: {labels: {app: db, %s}}
                    spec: {containers: [{name: main, %s}]}
                """.formatted(name, annotation, label, container);
    }
}
