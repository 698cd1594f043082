package dev.highlander.workloads.injected.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The patches as kubectl's Kustomize applies them. */
@Tag("integration")
class KustomizePatchesTest {
    private static final String CHART = """
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, namespace: shop, labels: {chart: web-1}}
            spec:
              replicas: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata:
                  labels: {app: web, chart: web-1}
                  annotations: {checksum: web-1, inject.highlander.plexobject.io/passive: 'proxy,migrate'}
                spec:
                  initContainers:
                    - {name: migrate, image: 'registry.test/web:1', command: [sh, -c, 'a && b > c']}
                    - {name: proxy, image: 'registry.test/proxy:1', restartPolicy: Always}
                  containers:
                    - name: web
                      image: 'registry.test/web:1'
                      command: [serve]
                      env:
                      resources: {limits: {cpu: 0.5}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: front, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80}]}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  containers: [{name: db, image: 'db:1', command: [db]}, {name: dump, image: 'dump:1', command: [dump]}]
              volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce]}}]
            ---
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: report}
            spec:
              schedule: '@daily'
              concurrencyPolicy: Forbid
              jobTemplate:
                metadata: {labels: {chart: web-1}}
                spec: {template: {spec: {restartPolicy: Never, containers: [{name: report, image: 'report:1', command: [report]}]}}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web-hook.v1, annotations: {helm.sh/hook: pre-install}}
            spec:
              selector: {matchLabels: {app: hook}}
              template: {metadata: {labels: {app: hook}}, spec: {containers: [{name: hook, image: 'hook:1'}]}}
            """;
    private static final String CHANGED = "testing value /spec that highlander inject has seen failed";
    private static final String NEW = "this object is new in the chart; run highlander inject again";

    private final Manifests manifests = new Manifests();

    @TempDir
    Path folder;

    private record Built(int code, String output) {}

    @Test
    void applyingThePatchesGivesTheSameResultAsInject() throws Exception {
        manifests.prePull = true;
        KustomizePatches result = manifests.patches(CHART);
        assertThat(byName(built(CHART + result.objects(), result))).isEqualTo(byName(injectWithoutDeadline(CHART)));
        assertThat(result.objects()).contains("web-standby", "kind: DaemonSet").doesNotContain("helm.sh/hook");
    }

    /** Kustomize cannot read two of them: one has a key twice, the other a document without a kind. */
    static List<Path> charts() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/charts"))) {
            return files.filter(file -> !file.endsWith("build-server.yaml") && !file.endsWith("identity.yaml")).sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("charts")
    @Tag("long")
    void patchedCommonChartsMatchInjectExceptForPinnedImages(Path file) throws Exception {
        // Kustomize takes an empty value in flow style for an empty text, and 0e1234 for a number.
        String chart = Files.readString(file).replaceAll(": (?=[,}])", ": null").replace("0e1234", "abc");
        KustomizePatches result = manifests.patches(chart);
        assertThat(yaml(unpinned(built(chart, result) + result.objects())))
                .isEqualTo(yaml(unpinned(injectWithoutDeadline(chart))));
    }

    @Test
    void newImagesLabelsAndAnnotationsPass() throws Exception {
        String next = CHART.replace(":1'", ":2'").replace("web-1", "web-2");
        Map<String, JsonNode> patched = unpinned(built(next, manifests.patches(CHART)));
        assertThat(unpinned(manifests.inject(next))).containsAllEntriesOf(patched);
        assertThat(manifests.warnings).anyMatch(warning -> warning.contains("web-standby does not follow the chart"));
    }

    @Test
    void newAmountsOfRequestsAndLimitsPass() throws Exception {
        String chart = Manifests.workload("StatefulSet", "db", "",
                "command: [db], resources: {requests: {cpu: 0.5}, limits: {memory: 1Gi}}").replace("containers:",
                        "initContainers: [{name: seed, image: seed, command: [seed], resources: {limits: {memory: 1Gi}}}], containers:");
        String next = chart.replace("1Gi", "2Gi").replace("0.5", "750m");
        KustomizePatches result = manifests.patches(chart);
        assertThat(byName(built(next + result.objects(), result))).isEqualTo(byName(manifests.inject(next)));
    }

    @Test
    void anEntryPointFromTheRegistryPinsNoImageAndIsNamed() throws Exception {
        String chart = Manifests.workload("Deployment", "web", "", "");
        KustomizePatches result = manifests.patches(chart);
        assertThat(built(chart.replace("web:1", "web:2"), result)).contains("/start", "image: registry.test/web:2\n");
        assertThat(manifests.warnings)
                .anyMatch(warning -> warning.contains("keeps the entry point of registry.test/web:1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "command: [dump]}]      | command: [dump]}, {name: more, image: more}]          | " + CHANGED,
        "[{name: db,            | [{name: more, image: more}, {name: db,                | " + CHANGED,
        "{name: db, image: 'db:1', command: [db]}, {name: dump, image: 'dump:1', command: [dump]}"
                + " | {name: dump, image: 'dump:1', command: [dump]}, {name: db, image: 'db:1', command: [db]} | "
                + CHANGED,
        "restartPolicy: Never,  | restartPolicy: Never, initContainers: [{name: more}], | " + CHANGED,
        "restartPolicy: Never,  | restartPolicy: Never, hostPID: true,                  | " + CHANGED,
        "command: [serve]       | command: [serve, all]                                 | " + CHANGED,
        "cpu: 0.5               | cpu: 2                                                | " + CHANGED,
        "command: [db]          | command: [db], resources: {limits: {cpu: 1}}          | " + CHANGED,
        "replicas: 2            | replicas: 3                                           | " + CHANGED,
        "proxy,migrate          | proxy                                                 | passive failed",
        "namespace: shop        | namespace: other                                      | /metadata/namespace failed",
        "metadata: {name: db}   | metadata: {name: db2}                                 | " + NEW,
        "{name: web, namespace  | {name: web-hook, namespace                            | " + NEW,
        "name: front            | name: front2                                          | " + NEW})
    void anyOtherChangeOfTheChartFailsTheBuild(String text, String replacement, String error) throws Exception {
        assertThat(CHART).contains(text);
        Built built = build(CHART.replace(text, replacement), manifests.patches(CHART));
        assertThat(built.output).contains(error);
        assertThat(built.code).isNotZero();
    }

    @Test
    void aGuardedOrAmbiguousManifestIsRefused() {
        assertThatThrownBy(() -> manifests.patches(manifests.inject(CHART))).hasMessageContaining("guarded already");
        String web = Manifests.workload("Deployment", "web", "", "");
        String twice = web.replace("{name: web}", "{name: web, namespace: a}")
                + web.replace("{name: web}", "{name: web, namespace: b}");
        assertThatThrownBy(() -> manifests.patches(twice).patches()).hasMessageContaining("several of that name");
    }

    @Test
    void theExpressionForUnknownNamesMatchesAllOthers() {
        Set<String> known = Set.of("a", "a-b", "a.c", "a0", "bc");
        for (String name : List.of("a", "a-", "a-b", "a-bb", "a.c", "axc", "a0", "a.", "b", "bc", "c")) {
            assertThat(name.matches(KustomizePatches.anyBut(known))).as(name).isEqualTo(!known.contains(name));
        }
    }

    private String built(String chart, KustomizePatches patches) throws Exception {
        Built built = build(chart, patches);
        assertThat(built.code).as(built.output).isZero();
        return built.output;
    }

    private Built build(String chart, KustomizePatches patches) throws Exception {
        Files.writeString(folder.resolve("chart.yaml"), chart);
        Files.writeString(folder.resolve("kustomization.yaml"), "resources: [chart.yaml]\n" + patches.patches());
        ProcessResult kubectl = ProcessResult.of(Tools.require("kubectl").toString(), "kustomize", folder.toString());
        return new Built(kubectl.exitCode(), kubectl.output());
    }

    /** Without digests, and without the annotations that depend on them. */
    private static Map<String, JsonNode> unpinned(String manifest) {
        Map<String, JsonNode> objects = byName(manifest.replace("@" + Manifests.DIGEST, ""));
        objects.values().stream().flatMap(object -> object.findValues("annotations").stream())
                .filter(JsonNode::isObject).forEach(annotations -> ((ObjectNode) annotations)
                        .remove(List.of(StandbyObject.REVISION, Original.ANNOTATION)));
        objects.values().forEach(object -> object.withObject("/metadata").removeNulls());
        return objects;
    }

    private static String yaml(Map<String, JsonNode> objects) {
        return KubectlYaml.write(ManifestObject.JSON.valueToTree(objects));
    }

    private static Map<String, JsonNode> byName(String manifest) {
        return Manifests.objects(manifest).stream()
                .collect(Collectors.toMap(ManifestObject::toString, ManifestObject::tree));
    }

    /** Flux applies the adoption Job apart from the chart, so there it has no deadline. */
    private String injectWithoutDeadline(String chart) {
        return manifests.inject(chart).replace("\n  activeDeadlineSeconds: 600", "");
    }
}
