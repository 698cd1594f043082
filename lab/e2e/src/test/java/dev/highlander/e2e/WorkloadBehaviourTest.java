package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the workloads' guarantees with a real kubelet and Kubernetes' own controllers. */
@ExtendWith(EndToEnd.class)
@Execution(ExecutionMode.SAME_THREAD)
class WorkloadBehaviourTest {
    private static final String NEVER_DUE = "schedule: '0 0 1 1 *'";
    private static final Map<String, String> KINDS = new TreeMap<>(
            Map.of("Process", "maxRestarts: 0", "Service", "replicas: 1",
                    "Persistent", "replicas: 1", "CronJob", NEVER_DUE + ", restartPolicy: Never"));
    /** Exits with 0 two seconds after SIGTERM. */
    private static final String DAEMON = "trap 'sleep 2; touch /witness/clean; exit 0' TERM; while :; do sleep 0.2; done";

    private final Cluster cluster;
    private final Controllers controllers;
    private final String namespace;

    WorkloadBehaviourTest(Cluster cluster, Release release) {
        this.cluster = cluster;
        this.controllers = release.controllers();
        this.namespace = controllers.workloadNamespace();
    }

    @AfterEach
    void removeWorkloads() {
        controllers.assertNoCrashOrDenial();
        cluster.kubectl("delete wlp,wlc,wls,wlper -A -l behaviour --wait=false");
    }

    @Test
    @Tag(EndToEnd.CORE)
    void everyKindComesBackAfterAnEvictionAndIsNeverThereTwice() {
        Map<String, Witness> witnesses = new TreeMap<>();
        KINDS.forEach((kind, own) -> {
            Witness witness = new Witness(cluster);
            witnesses.put(name("evicted", kind), witness);
            // The daemon is the container's process, so that the container exits with 0.
            apply(kind, name("evicted", kind), own + ", command: [sh, -c, %s], template: %s"
                    .formatted(witness.command().replaceFirst("\"$", "; " + DAEMON + "\""), witness.template()));
        });
        run("evicted-cronjob");
        await("the first starts").until(() -> witnesses.values().stream().allMatch(witness -> witness.starts() == 1));

        witnesses.keySet().forEach(name -> cluster.client().pods().resource(pod(name)).evict());
        await("the second starts").untilAsserted(() -> assertThat(witnesses)
                .allSatisfy((name, witness) -> assertThat(witness.starts()).as(name).isEqualTo(2)));
        controllers.awaitHealthy(witnesses.keySet().toArray(String[]::new));
        assertThat(witnesses).allSatisfy((name, witness) -> {
            assertThat(witness.overlaps()).as(name).isZero();
            assertThat(witness.directory().resolve("clean")).exists();
        });
    }

    @Test
    @Tag(EndToEnd.CORE)
    void sidecarsHideNoExitAndACompletionOutlivesItsPod() {
        Witness once = new Witness(cluster);
        String sidecar = "sidecars: [{name: side, image: 'busybox:1.36', command: [sleep, '1000']}], gracePeriod: 1s, ";
        String injected = "gracePeriod: 1s, template: {spec: {containers: [{name: main}, {name: side, image: 'busybox:1.36', command: [sleep, '1000']}]}}, ";
        apply("Process", "once",
                sidecar + "script: {commands: [%s]}, template: %s".formatted(once.command(), once.template()));
        apply("Process", "crashes", injected + "maxRestarts: 1, script: {commands: ['echo last words', 'exit 7']}");
        apply("CronJob", "with-sidecar", injected + NEVER_DUE + ", script: {commands: [date]}");
        run("with-sidecar");

        awaitStatus("wlp/once", "{.status.phase}", "Completed");
        cluster.kubectl("delete pod once-pod -n " + namespace);
        awaitStatus("wlp/crashes", "{.status.phase} {.status.restarts}", "Failed 1");
        assertThat(controllers.highlander("logs crashes --previous")).contains("last words", "exited with code 7");
        await("the run has succeeded")
                .until(() -> !status("cronjob/with-sidecar", "{.status.lastSuccessfulTime}").isEmpty()
                        && cluster.pods(namespace, "app=with-sidecar").isEmpty());
        await("no second run").during(Duration.ofSeconds(2)).until(() -> cluster.pods(namespace, "app=once").isEmpty());
        assertThat(once.starts()).isEqualTo(1);
    }

    @Test
    void aScriptsProgramGetsItsGraceInAProductionShapedPod() throws Exception {
        Witness witness = new Witness(cluster);
        Files.writeString(witness.directory().resolve("daemon"), "touch /witness/started; " + DAEMON);
        cluster.apply(namespace, "apiVersion: v1\nkind: Secret\nmetadata: {name: shaped}\nstringData: {word: open}");
        apply("Process", "shaped",
                """
                        script: {commands: ['echo "$WORD $NODE $(cat /shared/note) $$"', 'sh /witness/daemon']},
                        template: {spec: {
                          priorityClassName: system-cluster-critical,
                          volumes: [%s, {name: shared, emptyDir: {}}],
                          initContainers: [{name: prepare, image: 'busybox:1.36', command: [sh, -c, 'echo prepared >/shared/note'],
                            volumeMounts: [{name: shared, mountPath: /shared}]}],
                          containers: [{name: app, imagePullPolicy: Never, volumeMounts: [%s, {name: shared, mountPath: /shared}],
                            readinessProbe: {exec: {command: [test, -f, /witness/started]}, periodSeconds: 1},
                            env: [{name: WORD, valueFrom: {secretKeyRef: {name: shaped, key: word}}},
                              {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]}]}}"""
                        .formatted(witness.volume(), witness.mount()).replace('\n', ' '));
        controllers.awaitHealthy("shaped");
        assertThat(controllers.highlander("logs shaped")).containsPattern("open " + Cluster.NODE + " prepared [0-9]+");

        cluster.kubectl("delete pod shaped-pod -n " + namespace);
        assertThat(witness.directory().resolve("clean")).exists();
        assertThatThrownBy(() -> apply("Process", "shaped",
                "template: {spec: {containers: [{name: app, imagePullPolicey: Never}]}}"))
                .hasMessageContaining("spec.template.spec.containers[0].imagePullPolicey");
    }

    @Test
    void everyKindRecoversWhenItsSpecIsCorrected() {
        String spec = ", gracePeriod: 1s, command: [sleep, '1000']";
        KINDS.forEach((kind, own) -> apply(kind, name("stuck", kind), own + spec + ", configMaps: [typo]"));
        run("stuck-cronjob");
        KINDS.keySet().forEach(
                kind -> awaitCause(namespace, "workload" + kind + "/" + name("stuck", kind), "\"typo\" not found"));

        KINDS.forEach((kind, own) -> apply(kind, name("stuck", kind), own + spec));
        controllers.awaitHealthy(KINDS.keySet().stream().map(kind -> name("stuck", kind)).toArray(String[]::new));
        await("all run").until(() -> KINDS.keySet().stream()
                .allMatch(kind -> cluster.pods(namespace, "app=" + name("stuck", kind)).stream()
                        .anyMatch(pod -> pod.getStatus().getPhase().equals("Running"))));
    }

    @Test
    void noKindIsHealthyWherePodSecurityRejectsItsPods() {
        cluster.createNamespace("locked");
        cluster.kubectl("label --overwrite namespace locked pod-security.kubernetes.io/enforce=restricted");
        KINDS.forEach((kind, own) -> apply("locked", kind, name("locked", kind), own + ", command: [sleep, '1000']"));
        KINDS.keySet().forEach(
                kind -> awaitCause("locked", "workload" + kind + "/" + name("locked", kind), "violates PodSecurity"));
        assertThat(controllers.get("/metrics"))
                .containsPattern("k8_highlander_workload_unhealthy\\{name=\"locked-cronjob\".*reason=\"FailedCreate\"");
    }

    @Test
    void anUpdateKeepsWhatOthersSetAndReportsAVolumeThatCannotGrow() {
        cluster.addVolumes(1);
        String spec = "replicas: 1, gracePeriod: 1s, command: [sleep, '1000'], ";
        String service = spec + "ports: [{name: web, containerPort: 80}], labels: {%s: x}";
        String set = spec + "persistentVolumes: [{name: data, mountPath: /data, size: %s}]";
        apply("Service", "edited-service", service.formatted("old"));
        apply("Persistent", "edited-set", set.formatted("10Mi"));
        controllers.awaitHealthy("edited-service", "edited-set");
        cluster.kubectl("patch service edited-service -n " + namespace, "-p",
                "{\"spec\":{\"type\":\"LoadBalancer\",\"loadBalancerSourceRanges\":[\"192.0.2.0/24\"]}}");
        String uid = pod("edited-set").getMetadata().getUid();

        apply("Service", "edited-service", service.formatted("new"));
        apply("Persistent", "edited-set", set.formatted("5Gi"));
        awaitStatus("service/edited-service",
                "{.metadata.labels.old}{.metadata.labels.new} {.spec.type} {.spec.loadBalancerSourceRanges[0]}",
                "x LoadBalancer 192.0.2.0/24");
        awaitCause(namespace, "wlper/edited-set", "cannot be expanded from 1Gi to 5Gi");
        assertThat(pod("edited-set").getMetadata().getUid()).isEqualTo(uid);
    }

    @Test
    void eachScheduledTimeReplacesTheLastRunAcrossAHandOver() {
        Witness witness = new Witness(cluster);
        apply("CronJob", "minutely",
                "schedule: '* * * * *', concurrencyPolicy: Replace, gracePeriod: 5s, command: [sh, -c, %s], template: %s"
                        .formatted(witness.command().replaceFirst("\"$", "; sleep 1000\""), witness.template()));
        await("the first run").until(() -> witness.starts() == 1);
        String first = status("cronjob/minutely", "{.status.lastScheduleTime}");
        controllers.handOver();
        await("the second run").until(() -> witness.starts() == 2);

        assertThat(witness.overlaps()).isZero();
        assertThat(Duration.between(Instant.parse(first),
                Instant.parse(status("cronjob/minutely", "{.status.lastScheduleTime}")))).hasMinutes(1);
        controllers.awaitReady();
    }

    private void apply(String kind, String name, String spec) {
        apply(namespace, kind, name, spec);
    }

    private void apply(String in, String kind, String name, String spec) {
        cluster.apply(in, """
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s, labels: {behaviour: test, highlander.plexobject.io/tenant: %s}}
                spec: {image: 'busybox:1.36', %s}
                """.formatted(kind, name, controllers.tenant(), spec));
    }

    private void run(String cronJob) {
        await("CronJob " + cronJob).until(
                () -> cluster.client().batch().v1().cronjobs().inNamespace(namespace).withName(cronJob).get() != null);
        cluster.kubectl("create job " + cronJob + "-now --from=cronjob/" + cronJob + " -n " + namespace);
    }

    private Pod pod(String workload) {
        List<Pod> pods = cluster.pods(namespace, "app=" + workload);
        assertThat(pods).hasSize(1);
        return pods.getFirst();
    }

    private String status(String object, String jsonPath) {
        return cluster.kubectl("get " + object + " -n " + namespace, "-o", "jsonpath=" + jsonPath);
    }

    private void awaitStatus(String object, String jsonPath, String expected) {
        await(object).untilAsserted(() -> assertThat(status(object, jsonPath)).isEqualTo(expected));
    }

    private void awaitCause(String in, String object, String cause) {
        await(object).untilAsserted(() -> assertThat(cluster.kubectl("get " + object + " -n " + in, "-o",
                "jsonpath={range .status.conditions[?(@.type==\"Healthy\")]}{.status} {.message}{end}"))
                .startsWith("False").contains(cause));
    }

    private static String name(String prefix, String kind) {
        return prefix + "-" + kind.toLowerCase(Locale.ROOT);
    }
}
