package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart's objects for the guard's label, in our own API server. No pod runs there, so every call of a webhook fails. */
@Tag("integration")
class LabelChartTest {
    private static final String NAME = "k8-highlander-webhook.system.highlander.plexobject.io";

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient admin = cluster.client();

    /** The annotation, pod label and container of a StatefulSet, and what replaces the last two. */
    private record Update(boolean needsController, String annotation, String label, String container, String newLabel,
            String newContainer) {}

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
    void onlyAChangeThatCouldStartAnOlderImageNeedsAController() {
        String labelled = "highlander.plexobject.io/guard: 'true'";
        String injected = "highlander.plexobject.io/injected: 'true'";
        String checked = "highlander.plexobject.io/safe-to-unpin: 'sha256:a'";
        String former = "highlander.plexobject.io/former-images: 'db:1@sha256:0'";
        String usersDigest = "highlander.plexobject.io/original: '{}'";
        String tag = "image: 'db:1'";
        String pinned = "image: 'db:1@sha256:a', command: [serve]";
        String moved = "image: 'db:1@sha256:b', command: [serve]";
        List<Update> updates = List.of(new Update(true, "", labelled, tag, "", tag),
                new Update(false, checked, labelled, tag, "", tag),
                new Update(false, "highlander.plexobject.io/allow-digest: any", labelled, tag, "", tag),
                new Update(false, "", labelled, tag, "", tag + ", imagePullPolicy: Always"),
                new Update(false, "", labelled, tag, "", pinned),
                new Update(false, "", labelled, tag, "", "image: 'db:2'"),
                new Update(true, checked, labelled, tag, injected, pinned),
                new Update(false, "", labelled, tag, injected, "image: 'db:2@sha256:b'"),
                new Update(false, "", labelled, tag + ", command: [serve]", "", tag + ", command: [serve]"),
                new Update(true, "", injected, pinned, "", tag), new Update(false, checked, injected, pinned, "", tag),
                new Update(true, checked, injected, moved, "", tag),
                new Update(true, checked, injected, pinned, injected, moved),
                new Update(false, usersDigest, injected, pinned, injected, moved),
                new Update(false, "", injected, pinned, injected, pinned + ", args: [other]"),
                new Update(false, "", injected, pinned, injected, "image: 'db:2@sha256:b'"),
                new Update(true, former, injected, pinned, injected, pinned),
                new Update(false, "", "", tag, injected, pinned), new Update(false, "", "", pinned, "", tag));
        for (Update update : updates) {
            admin.resource(set("db-" + updates.indexOf(update), update.annotation, update.label, update.container))
                    .create();
        }
        HelmRelease.install(cluster, "k8-highlander", "system", Map.of());

        assertThat(updates).allSatisfy(update -> {
            ThrowingCallable replace = () -> admin
                    .resource(set("db-" + updates.indexOf(update), "", update.newLabel, update.newContainer)).update();
            if (update.needsController) {
                assertThatThrownBy(replace).hasMessageContaining("failed calling webhook \"images.guard");
            } else {
                assertThatCode(replace).doesNotThrowAnyException();
            }
        });
    }

    @Test
    void anInitContainerCountsLikeTheMainOne() {
        String init = "image: app, command: [serve]}], initContainers: [{name: migrate, image: 'db:1%s'";
        String injected = "highlander.plexobject.io/injected: 'true'";
        admin.resource(set("labelled", "", "highlander.plexobject.io/guard: 'true'", init.formatted(""))).create();
        admin.resource(set("injected", "", injected, init.formatted("@sha256:b"))).create();
        HelmRelease.install(cluster, "k8-highlander", "system", Map.of());

        assertThat(List.of(set("labelled", "", "", init.formatted("")), set("injected", "", "", init.formatted("")),
                set("injected", "", injected, init.formatted("@sha256:a"))))
                .allSatisfy(update -> assertThatThrownBy(() -> admin.resource(update).update())
                        .hasMessageContaining("failed calling webhook \"images.guard"));
    }

    @Test
    void aFormerImageNeedsAControllerAlsoFromAnotherTag() {
        String former = "highlander.plexobject.io/former-images: 'db:1@sha256:a'";
        String injected = "highlander.plexobject.io/injected: 'true'";
        admin.resource(set("db", former, injected, "image: 'db:2@sha256:c'")).create();
        HelmRelease.install(cluster, "k8-highlander", "system", Map.of());

        assertThatThrownBy(() -> admin.resource(set("db", former, injected, "image: 'db:1@sha256:a'")).update())
                .hasMessageContaining("failed calling webhook");
        admin.resource(set("db", former, injected, "image: 'db:1@sha256:b'")).update();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # namespace | has run | image | annotation | admitted
            default | db    | db:1@sha256:a | ''                                             | false
            default | other | db:1@sha256:a | ''                                             | true
            default | db    | db:1          | ''                                             | true
            default | db    | db:1@sha256:a | 'highlander.plexobject.io/allow-digest: any'   | true
            default | db    | db:1@sha256:a | 'highlander.plexobject.io/image-checked: "true"' | true
            system  | db    | db:1@sha256:a | ''                                             | true
            """)
    void pinnedStandbysNeedAControllerOnlyIfTheirWorkloadHasRunInAServedNamespace(String namespace, String hasRun,
            String image, String annotation, boolean admitted) {
        HelmRelease.installWithCrds(cluster, "k8-highlander", "system", Map.of());
        HasMetadata owner = admin.resource(set(hasRun, "", "", "image: db").replace("default", namespace)).create();
        admin.resource("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadRecord
                metadata:
                  name: timeline
                  namespace: %s
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %s, uid: %s}]
                spec: {}
                """.formatted(namespace, hasRun, owner.getMetadata().getUid())).create();

        ThrowingCallable create = () -> admin.resource(standbys(namespace, annotation, image)).create();
        if (admitted) {
            assertThatCode(create).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(create).hasMessageContaining("no Highlander controller has checked");
        }
    }

    @Test
    void standbysAreAdmittedWithoutTheCrds() {
        HelmRelease.install(cluster, "k8-highlander", "system", Map.of());
        assertThatCode(() -> admin.resource(standbys("default", "", "db:1@sha256:a")).create())
                .doesNotThrowAnyException();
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

    private static String standbys(String namespace, String annotation, String image) {
        return """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: db-standby, namespace: %s, labels: {highlander.plexobject.io/standby: "true"}, annotations: {%s}}
                spec:
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata: {labels: {app: db}}
                    spec: {containers: [{name: main, image: '%s'}]}
                """
                .formatted(namespace, annotation, image);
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
