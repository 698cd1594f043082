package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.guarded;
import static dev.highlander.workloads.injected.manifest.Manifests.object;
import static dev.highlander.workloads.injected.manifest.Manifests.texts;
import static dev.highlander.workloads.injected.manifest.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InjectTest {
    private static final String CONFIG_MAP = """
            ---
            # Source: chart/templates/config.yaml
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data:
              text: |
                grüß
                ---
            """;
    private static final String CHART = CONFIG_MAP
            + """
                    ---
                    apiVersion: v1
                    kind: Service
                    metadata: {name: db}
                    spec: {selector: {app: db}, ports: [{port: 6379}]}
                    ---
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: db}
                    spec:
                      replicas: 2
                      selector: {matchLabels: {app: db}}
                      template:
                        metadata: {labels: {app: db}}
                        spec:
                          volumes: [{name: settings, configMap: {name: settings, defaultMode: 0644}}]
                          containers:
                            - name: server
                              image: db
                              command: [serve]
                              args: ["on", "010"]
                              ports: [{name: db, containerPort: 6379}]
                              livenessProbe: {tcpSocket: {port: db}, initialDelaySeconds: 20}
                              readinessProbe: {httpGet: {port: 8080, path: /ready}}
                    ---
                    apiVersion: batch/v1
                    kind: CronJob
                    metadata: {name: backup}
                    spec:
                      schedule: "0 3 * * *"
                      concurrencyPolicy: Forbid
                      jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: tool, command: [backup]}]}}}}
                    """;

    private final Manifests manifests = new Manifests();
    private final List<String> warnings = manifests.warnings;

    @Test
    void otherObjectsPassThroughAndInjectionIsIdempotent() {
        String once = inject(CHART);
        assertThat(once).startsWith(CONFIG_MAP);
        assertThat(inject(once)).isEqualTo(once);
        assertThat(warnings).isEmpty();
    }

    @Test
    void theProgramRunsBehindTheGateAndTheServiceSelectsTheHolder() {
        String injected = inject(CHART);
        JsonNode pod = object(injected, "Deployment").at("/spec/template/spec");
        assertThat(texts(pod.at("/containers/0/command"))).startsWith("/.highlander/bin/highlander-gate")
                .endsWith("serve");
        assertThat(texts(pod.at("/containers/0/args"))).containsExactly("on", "010");
        assertThat(texts(pod.at("/containers/0/livenessProbe/exec/command"))).endsWith("liveness", "20", "1", "tcp", "",
                "6379");
        assertThat(texts(pod.at("/containers/0/readinessProbe/exec/command"))).endsWith("http", "", "8080", "/ready");
        assertThat(pod.at("/containers/0/volumeMounts").findValuesAsText("name"))
                .doesNotContain("highlander-credentials");
        assertThat(pod.at("/volumes/0/configMap/defaultMode").asInt()).isEqualTo(420);
        assertThat(object(injected, "Service").at("/spec/selector/highlander.plexobject.io~1role").asText())
                .isEqualTo("holder");
        assertThat(texts(object(injected, "Role").at("/rules/0/resourceNames"))).contains("guard.deployment.db");
    }

    @Test
    void aJobThatSucceedsOnceIsNotRepeatedButOneWithSeveralCompletionsIs() {
        assertThat(inject(CHART)).contains("GUARD_JOB");
        assertThat(inject(CHART.replace("jobTemplate: {spec: {", "jobTemplate: {spec: {completions: 3, ")))
                .doesNotContain("GUARD_JOB");
    }

    @Test
    void anApiServerAcceptsTheResult() {
        try (TestCluster cluster = TestCluster.start()) {
            assertThat(cluster.client().load(new ByteArrayInputStream(inject(CHART).getBytes(StandardCharsets.UTF_8)))
                    .inNamespace("default").create()).hasSize(21);
        }
    }

    @Test
    void aServiceIsLeftAloneWithoutStandbysAndAMissingOneIsPointedOut() {
        assertThat(inject(CHART.replace("replicas: 2", "replicas: 1")))
                .contains("spec: {selector: {app: db}, ports: [{port: 6379}]}");
        warnings.clear();
        inject(CHART.replace("selector: {app: db}", "selector: {app: other}"));
        assertThat(warnings).singleElement().asString().contains("Deployment db",
                "highlander.plexobject.io/role=holder");
    }

    @Test
    void anUnguardableWorkloadIsRejectedWithFieldAndRemedy() {
        assertThatThrownBy(() -> inject(CHART.replace("command: [serve]", "workingDir: /").replace("volumes:",
                "hostPID: true\n      volumes:")))
                .isInstanceOf(ManifestException.class)
                .hasMessageContaining("Deployment db: spec.template.spec.hostPID: found `true`");
        assertThatThrownBy(() -> inject(workload("Deployment", "missing", "", "")))
                .hasMessageContainingAll("spec.template.spec.containers[0].command", "no such image", "--entrypoint");
        assertThatThrownBy(() -> inject(workload("Deployment", "web", "", "env: secret")))
                .hasMessageContaining("spec.template.spec.containers[0].env").hasMessageNotContaining("secret");
        assertThatThrownBy(() -> inject(CONFIG_MAP)).hasMessageContaining("has no Deployment, StatefulSet or CronJob");
    }

    @Test
    void theImageSuppliesWhatTheContainerLeavesOutAndIsPinned() {
        JsonNode bare = container(inject(workload("Deployment", "web", "", "")));
        assertThat(texts(bare.path("command"))).endsWith("--", "/start");
        assertThat(texts(bare.path("args"))).containsExactly("serve", "$$(date)");
        assertThat(bare.path("image").asText()).isEqualTo("registry.test/web:1@" + Manifests.DIGEST);
        assertThat(bare.path("env").toString()).contains("HIGHLANDER_STOP_SIGNAL", "SIGINT");
        assertThat(texts(container(inject(workload("Deployment", "web", "", "args: [own]"))).path("args")))
                .containsExactly("own");
    }

    @Test
    void aRegistryIsAskedOnlyForAMissingCommandAndForThePodsArchitecture() {
        inject(CHART + workload("Deployment", "web", "", "").replace("containers:",
                "nodeSelector: {kubernetes.io/arch: arm64}, containers:"));
        assertThat(manifests.lookups).containsExactly("registry.test/web:1 arm64");
    }

    @Test
    void anEntrypointGoesToOneImageUnlessItHasAKey() {
        String two = workload("Deployment", "web", "", "") + workload("StatefulSet", "cache", "", "");
        manifests.entrypoint = List.of("/web.sh");
        assertThatThrownBy(() -> inject(two)).hasMessageContainingAll("2 images", "registry.test/cache:1");
        manifests.entrypoint = List.of("wbe=/web.sh");
        assertThatThrownBy(() -> inject(two)).hasMessageContaining("no container or image `wbe`");

        manifests.entrypoint = List.of("web=/web.sh", "web=--port=80", "registry.test/cache=[\"/cache\", \"a b\"]");
        String injected = inject(two);
        assertThat(texts(container(injected).path("command"))).endsWith("--", "/web.sh", "--port=80");
        assertThat(texts(object(injected, "StatefulSet").at("/spec/template/spec/containers/0/command")))
                .endsWith("--", "/cache", "a b");
        assertThat(manifests.lookups).isEmpty();
    }

    @Test
    void aNonSingletonIsSkippedWithAWarningOrRejectedIfSelected() {
        String others = workload("StatefulSet", "ring",
                "replicas: 3, volumeClaimTemplates: [{metadata: {name: data}}],", "")
                + workload("Deployment", "scaled", "", "")
                + """
                        ---
                        {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: h}, spec: {scaleTargetRef: {kind: Deployment, name: scaled}}}
                        """
                + workload("Deployment", "hook", "", "").replace("{name: hook}",
                        "{name: hook, annotations: {helm.sh/hook: test}}");
        String chart = CHART.replace("Forbid", "Allow") + others;
        assertThat(guarded(inject(chart))).containsExactly("db");
        assertThat(String.join("\n", warnings)).contains("concurrencyPolicy", "volumeClaimTemplates",
                "HorizontalPodAutoscaler h", "Helm hook");
        assertThatThrownBy(() -> inject(others)).hasMessageContaining("StatefulSet ring is not guarded");
        manifests.only = Set.of("db", "scaled");
        assertThatThrownBy(() -> inject(chart)).hasMessageContaining("Deployment scaled is not guarded");
    }

    @Test
    void eachOrdinalWithClaimsGetsALeaseOfItsOwnWhenAsked() {
        manifests.only = Set.of("ring");
        String guarded = inject(
                workload("StatefulSet", "ring", "replicas: 3, volumeClaimTemplates: [{metadata: {name: data}}],", ""));

        ManifestObject set = Manifests.objects(guarded).getLast();
        assertThat(set.replicas()).isEqualTo(3);
        assertThat(OrdinalLeases.lease(set.podSpec(), 0)).contains("guard.statefulset.ring");
        assertThat(OrdinalLeases.lease(set.podSpec(), 2)).contains("guard.statefulset.ring.2");
        assertThat(Manifests.texts(object(guarded, "Role").at("/rules/0/resourceNames")))
                .contains("guard.statefulset.ring", "guard.statefulset.ring.2", "witnessed.guard.statefulset.ring.9");
        assertThat(set.podSpec().getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .as("a rule that would stall the rollout at its first ordinal").isEmpty();
        assertThat(Manifests.objects(manifests.uninject(guarded))).extracting(ManifestObject::replicas)
                .containsExactly(3);
    }

    @Test
    void theLeaseOfASetOfOneWithClaimsIsForThatOrdinalAlone() {
        manifests.only = Set.of("db");
        String claims = "volumeClaimTemplates: [{metadata: {name: data}}],";
        assertThat(inject(workload("StatefulSet", "db", claims, ""))).containsPattern("GUARD_ORDINAL\\s+value: \"0\"");
        assertThat(inject(workload("StatefulSet", "db", claims + " ordinals: {start: 4},", "")))
                .containsPattern("GUARD_ORDINAL\\s+value: \"4\"");
        assertThat(inject(workload("StatefulSet", "db", claims + " replicas: 2,", ""))).doesNotContain("GUARD_ORDINAL");
        assertThat(inject(workload("StatefulSet", "db", "replicas: 2,", ""))).doesNotContain("GUARD_ORDINAL");
    }

    @Test
    void anObjectThatIsScaledBetweenZeroAndOneIsGuardedWhenAsked() {
        String chart = workload("Deployment", "scaled", "", "")
                + """
                        ---
                        {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: s}, spec: {maxReplicaCount: 1, scaleTargetRef: {name: scaled}}}
                        """;
        assertThatThrownBy(() -> inject(chart)).hasMessageContaining("name it with --only");

        manifests.only = Set.of("scaled");
        assertThat(guarded(inject(chart))).containsExactly("scaled");
        assertThat(object(inject(chart), "Deployment").path("spec").has("replicas")).isFalse();
        assertThatThrownBy(() -> inject(chart.replace("Count: 1", "Count: 2"))).hasMessageContaining("limit it to 1");
    }

    @Test
    void annotationsSelectAnObjectAndSetItUp() {
        String injected = inject(
                annotated("enabled: 'true', @lease-duration: 7s, @standbys: '2', @entrypoint: /own") + CHART);
        assertThat(guarded(injected)).containsExactly("web");
        assertThat(injected).contains("\"7000\"", "replicas: 2");
        assertThat(texts(container(injected).path("command"))).endsWith("/own");
        assertThat(guarded(inject(annotated("enabled: 'false'") + CHART))).containsExactly("db", "backup");
        assertThatThrownBy(() -> inject(annotated("standby: '1'"))).hasMessageContaining("standbys");
        assertThatThrownBy(() -> inject(annotated("lease-duration: 1s"))).hasMessageContainingAll("Deployment web",
                "found `1s`");
    }

    @Test
    void guardedPodsExcludeTheUnguardedOnesOfTheirOwnObjectOnly() {
        String sibling = workload("Deployment", "worker", "", "command: [work]").replace("{app: worker}",
                "{app: web, tier: worker}");
        JsonNode web = object(inject(workload("Deployment", "web", "strategy: {type: Recreate},", "") + sibling),
                "Deployment");
        JsonNode term = web
                .at("/spec/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0");
        assertThat(term.path("topologyKey").asText()).isEqualTo("kubernetes.io/os");
        assertThat(term.at("/labelSelector/matchLabels/app").asText()).isEqualTo("web");
        assertThat(term.at("/labelSelector/matchExpressions").valueStream()
                .map(each -> each.path("key").asText() + " " + each.path("operator").asText()
                        + texts(each.path("values"))))
                .containsExactly("highlander.plexobject.io/injected DoesNotExist[]", "pod-template-hash Exists[]",
                        "tier NotIn[worker]");
        assertThat(web.at("/spec/strategy/type").asText()).isEqualTo("Recreate");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                   |               | true
            {rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}} |               | true
            {rollingUpdate: {maxUnavailable: 50%}}               | ReadWriteMany | true
            {}                                                   | ReadWriteOnce | false
            {rollingUpdate: {maxUnavailable: 1}}                 |               | false
            {rollingUpdate: {maxUnavailable: 100%}}              |               | false
            {rollingUpdate: {maxSurge: 0%}}                      |               | false
            {type: Recreate}                                     |               | false
            """)
    void aRolloutKeepsTheOldPodIfTheUnguardedDeploymentWould(String strategy, @Nullable String claim, boolean kept) {
        String plain = workload("Deployment", "web", "strategy: " + strategy + ",", "");
        String injected = inject(claim == null ? plain : withClaim(plain, claim));
        assertThat(injected.contains("maxSurge: 1\n")).isEqualTo(kept);
        assertThat(injected.contains("highlander-adopt-web")).isEqualTo(kept);
        assertThat(warnings).hasSize(claim == null ? 0 : kept ? 2 : 1)
                .allMatch(warning -> warning.contains("the class of claim data is not known yet")
                        || warning.contains("an update keeps the old pod"));
    }

    @Test
    void aPodThatBypassesTheSchedulerDoesNotStartBesideItsOldOne() {
        assertThat(inject(workload("Deployment", "web", "", "").replace("containers:", "nodeName: a, containers:")))
                .contains("maxSurge: 0").doesNotContain("highlander-adopt");
    }

    @Test
    void theAdoptionJobKeepsItsNameThroughUpdatesAndGoesWithTheGuard() {
        String plain = workload("Deployment", "web", "", "").replaceFirst("name: web",
                "name: " + "a".repeat(36) + ".long");
        String injected = inject(plain);
        JsonNode job = object(injected, "Job");
        assertThat(job.at("/spec/template/metadata/labels").has("app")).isFalse();
        assertThat(object(inject(plain.replace("selector:", "minReadySeconds: 9, selector:")), "Job")).isEqualTo(job);
        assertThat(object(inject(plain.replace("containers:", "nodeSelector: {pool: a}, containers:")), "Job")
                .at("/metadata/name")).isNotEqualTo(job.at("/metadata/name"));
        assertThat(inject(injected)).isEqualTo(injected);
        assertThat(manifests.uninject(injected)).doesNotContain("highlander");
        try (TestCluster cluster = TestCluster.start()) {
            assertThat(cluster.client().load(new ByteArrayInputStream(injected.getBytes(StandardCharsets.UTF_8)))
                    .inNamespace("default").create()).hasSize(10);
        }
    }

    @Test
    void anAnnotationKeepsTheOldPodWhereTwoPodsCanExist() {
        String plain = annotated("keep-old-pod: 'true'");
        assertThat(inject(withClaim(plain, "ReadWriteMany"))).contains("maxSurge: 1", "maxUnavailable: 0",
                "GUARD_HAND_OVER_MILLIS");
        assertThat(inject(annotated("keep-old-pod: 'false'"))).contains("maxSurge: 0");
        assertThat(warnings).hasSize(2).last().asString().contains("an update keeps the old pod", "accept-late-writes");
        assertThatThrownBy(() -> inject(withClaim(plain, "ReadWriteOnce")))
                .hasMessageContainingAll("keep-old-pod", "PersistentVolumeClaim data");
        assertThatThrownBy(() -> inject(plain.replace("selector:", "strategy: {type: Recreate}, selector:")))
                .hasMessageContaining("Recreate");
        assertThatThrownBy(() -> inject(plain.replace("Deployment", "StatefulSet")))
                .hasMessageContaining("only a Deployment");
    }

    @Test
    void aProgramWithoutProbesMustRunForAMomentBeforeItsRolloutCounts() {
        assertThat(inject(workload("Deployment", "web", "", ""))).contains("minReadySeconds: 5");
        assertThat(inject(workload("StatefulSet", "web", "minReadySeconds: 9,", ""))).contains("minReadySeconds: 9");
        assertThat(inject(workload("Deployment", "web", "", "readinessProbe: {tcpSocket: {port: 80}}")))
                .doesNotContain("minReadySeconds");
    }

    @Test
    void anInitThatMayInsistOnPidOneIsPointedOut() {
        inject(workload("StatefulSet", "web", "", "command: [/init]"));
        assertThat(warnings).singleElement().asString().contains("s6-overlay", "HIGHLANDER_PID_NAMESPACE");
    }

    @Test
    void uninjectLeavesOneReplicaAndKeepsLaterEdits() {
        String edited = inject(CHART).replace("image: db\n", "image: db:2\n");
        manifests.only = Set.of("db", "backup");
        for (String plain : List.of(manifests.uninject(edited),
                manifests.uninject(CHART.replace("image: db", "image: db:2")))) {
            assertThat(plain.replace(StandbyObject.LABEL, "")).doesNotContain("highlander", "Role").contains("db:2");
            JsonNode spec = object(plain, "Deployment").path("spec");
            assertThat(spec.path("replicas").asInt()).isEqualTo(1);
            assertThat(spec.path("strategy").toString()).isEqualTo("{\"type\":\"Recreate\"}");
        }
        assertThat(warnings).anyMatch(warning -> warning.contains("replicas is now 1 instead of 2"));
    }

    @Test
    void listsAndJsonStreamsAreRead() {
        String json = object(workload("Deployment", "web", "", ""), "Deployment").toString();
        String bare = json.replace("\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",", "");
        for (String text : List.of(json, "{\"kind\": \"ConfigMap\"}\n" + json,
                "---\n...\n--- # note\n" + json + "\n---",
                "{apiVersion: v1, kind: List, items: [null, {kind: List, items: [" + json + "]}]}",
                "{\"apiVersion\": \"apps/v1\", \"kind\": \"DeploymentList\", \"items\": [" + bare + "]}",
                "{kind: ResourceList, items: [" + json + "]}",
                "kind: ConfigMap\ndata: {big: " + "x".repeat(2 << 20) + "}\n---\n" + json)) {
            String injected = inject(text);
            assertThat(guarded(injected)).containsExactly("web");
            assertThat(object(injected, "Role").at("/metadata/name").asText()).isEqualTo("guard.deployment.web");
        }
    }

    /** An {@code @} stands for the annotations' prefix, which the first one gets too. */
    private static String annotated(String annotations) {
        return workload("Deployment", "web", "", "").replace("{labels:",
                "{annotations: {" + ("@" + annotations).replace("@", Annotations.PREFIX) + "}, labels:");
    }

    private static String withClaim(String workload, String accessMode) {
        return workload.replace("containers:",
                "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], containers:")
                + "---\n{kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [" + accessMode
                + "]}}";
    }

    private static JsonNode container(String text) {
        return object(text, "Deployment").at("/spec/template/spec/containers/0");
    }

    private String inject(String text) {
        return manifests.inject(text);
    }
}
