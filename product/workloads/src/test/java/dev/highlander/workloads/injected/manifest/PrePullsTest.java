package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.object;
import static dev.highlander.workloads.injected.manifest.Manifests.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.PrePull;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrePullsTest {
    private static final String CHART = """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, annotations: {a: b}}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  serviceAccountName: db
                  imagePullSecrets: [{name: login}]
                  nodeSelector: {disk: ssd}
                  tolerations: [{key: db, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
                  affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]}}}
                  securityContext: {runAsNonRoot: true, runAsUser: 999, seccompProfile: {type: RuntimeDefault}}
                  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
                  initContainers: [{name: migrate, image: 'migrate:1', command: [migrate]}]
                  containers:
                    - {name: db, image: 'registry.test/db:1', volumeMounts: [{name: data, mountPath: /data}]}
                    - {name: backup, image: 'migrate:1', command: [backup]}
            """;

    private final Manifests tool = new Manifests();

    @Test
    void everyImageIsPrePulledOnTheNodesWhereThePodCouldRun() {
        tool.prePull = true;
        JsonNode set = object(tool.inject(CHART), "DaemonSet");
        JsonNode pod = set.at("/spec/template/spec");

        assertThat(pod.path("containers").findValuesAsText("image"))
                .containsExactly("registry.test/db:1@" + Manifests.DIGEST, "migrate:1", "highlander:1");
        assertThat(pod.path("containers")).allSatisfy(container -> assertThat(texts(container.path("command")))
                .containsExactly("/.highlander/bin/highlander-gate", "idle"));
        assertThat(pod.toString()).contains("login", "ssd", "zone", "\"key\":\"db\"", "\"serviceAccountName\":\"db\"")
                .doesNotContain("data", "args", "podAntiAffinity", "tolerationSeconds");
        assertThat(set.at("/spec/template/metadata/labels").fieldNames()).toIterable()
                .containsExactlyInAnyOrder(PrePull.LABEL, "sidecar.istio.io/inject");
    }

    @Test
    void thePrePullPodPassesTheRestrictedProfileAndALimitRange() {
        tool.prePull = true;
        String guarded = tool.inject(CHART + """
                ---
                {apiVersion: v1, kind: LimitRange, metadata: {name: least},
                 spec: {limits: [{type: Container, min: {memory: 64Mi}, maxLimitRequestRatio: {cpu: 3}}]}}
                """);
        PodSpec spec = ManifestObject.JSON.convertValue(object(guarded, "DaemonSet").at("/spec/template/spec"),
                PodSpec.class);
        assertThat(PodContainers.all(spec)).allSatisfy(container -> assertThat(container.getResources().getRequests())
                .isEqualTo(Map.of("cpu", new Quantity("34m"), "memory", new Quantity("64Mi"))));
        try (TestCluster cluster = TestCluster.start()) {
            KubernetesClient client = cluster.client();
            client.namespaces().withName("default").patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\": {\"labels\": {\"pod-security.kubernetes.io/enforce\": \"restricted\"}}}");
            List.of("---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: db}}",
                    object(guarded, "LimitRange").toString(), object(guarded, "DaemonSet").toString())
                    .forEach(object -> client.resource(object).inNamespace("default").create());
            client.resource(new PodBuilder().withNewMetadata().withName("idle").endMetadata().withSpec(spec).build())
                    .inNamespace("default").create();
        }
    }

    @Test
    void theOptionChangesNothingElseAndCanBeAddedToAGuardedManifest() {
        String without = tool.inject(CHART);
        tool.prePull = true;
        String with = tool.inject(CHART);

        assertThat(with).startsWith(without).isEqualTo(tool.inject(without)).isEqualTo(tool.inject(with));
        tool.prePull = false;
        assertThat(tool.inject(with)).isEqualTo(with);
        assertThat(tool.inject(with.replaceFirst("migrate:1", "migrate:2")).substring(without.length()))
                .contains("migrate:2");
    }

    @Test
    void theAnnotationOverridesTheOptionAndUninjectRemovesIt() {
        String annotated = CHART.replace("a: b", Annotations.PREFIX + "pre-pull: 'true'");
        String with = tool.inject(annotated);
        assertThat(with).contains("DaemonSet");
        assertThat(object(with, "StatefulSet").path("spec"))
                .isEqualTo(object(tool.inject(CHART), "StatefulSet").path("spec"));

        assertThat(tool.uninject(with)).doesNotContain("DaemonSet");
        assertThat(tool.warnings).anyMatch(warning -> warning.contains("highlander-pre-pull-statefulset-db"));
        tool.prePull = true;
        assertThat(tool.inject(annotated.replace("'true'", "'false'"))).doesNotContain("DaemonSet");
    }

    @Test
    void aLongOrDottedNameStillFitsALabel() {
        assertThat(Stream.of("a.b", "a-b", "a".repeat(200), "a".repeat(201))
                .map(name -> PrePull.name("guard.deployment." + name))).doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[a-z][-a-z0-9]{0,61}[a-z0-9]"));
    }
}
