package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pods with an init container, a native sidecar and a sidecar under a real kubelet. Each runs as another user, and notes its starts. */
@ExtendWith(EndToEnd.class)
class WholePodTest {
    private static final String FOREVER = "trap exit TERM; until rm /witness/$0.crash 2>/dev/null; do sleep 0.2; done; exit 1";

    private final Cluster cluster;
    private final Witness witness;

    WholePodTest(Cluster cluster) {
        this.cluster = cluster;
        this.witness = new Witness(cluster);
    }

    @ParameterizedTest
    @CsvSource({"Process, wlp, restartPolicy: Always", "Service, wls, replicas: 1", "Persistent, wlper, replicas: 1"})
    void everyContainerRunsUnderThePodsLeaseAndACrashRestartsOnlyItself(String kind, String resource, String field,
            Release release) throws IOException {
        release.apply("""
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: whole}
                spec: {gracePeriod: 2s, guard: {}, %s, template: {spec: {%s}}}
                """.formatted(kind, field, pod(FOREVER)));
        await("all have started").until(() -> starts().size() == 4);
        long epoch = Long.parseLong(starts().getFirst().split(" ", -1)[1]);
        assertThat(starts()).startsWith("init " + epoch).containsExactlyInAnyOrder("init " + epoch, "proxy " + epoch,
                "main " + epoch, "cron " + epoch);
        release.controllers().awaitHealthy("whole");
        assertThat(release.controllers().highlander("describe whole")).contains("cron, init, main, proxy");

        for (String container : List.of("cron", "proxy", "main")) {
            int before = starts().size();
            Files.createFile(witness.directory().resolve(container + ".crash"));
            await("the restart of " + container).until(() -> starts().size() > before);
        }
        assertThat(starts().subList(4, 7)).startsWith("cron " + epoch, "proxy " + epoch).last().asString()
                .startsWith("main ");
        cluster.kubectl("delete " + resource + " whole --cascade=foreground -n " + release.namespace());
    }

    @Test
    void aJobEndsWithItsOrdinaryContainersAndAPodThatReplacesItStartsNothing() {
        try (TestNamespace namespace = new TestNamespace(cluster, "whole-job")) {
            cluster.apply(namespace.name(),
                    namespace.injectWith(Release.IMAGE,
                            """
                                    apiVersion: batch/v1
                                    kind: CronJob
                                    metadata: {name: report}
                                    spec:
                                      schedule: '0 0 1 1 *'
                                      concurrencyPolicy: Forbid
                                      jobTemplate: {spec: {template: {metadata: {labels: {app: report}}, spec: {restartPolicy: Never, %s}}}}
                                    """
                                    .formatted(pod("sleep 1"))));
            cluster.kubectl("create job by-hand --from cronjob/report -n " + namespace.name());
            cluster.kubectl("wait job --all --for=condition=Complete --timeout=3m -n " + namespace.name());
            List<String> starts = starts();
            assertThat(starts).hasSize(4);

            // As the Job controller would make it, had the first pod been lost after its work.
            Pod first = namespace.pods("report").getFirst();
            Pod second = new Pod().edit().withNewMetadata().withName("replacement")
                    .withNamespace(namespace.name()).addToLabels("app", "report")
                    .addToLabels("batch.kubernetes.io/controller-uid",
                            first.getMetadata().getLabels().get("batch.kubernetes.io/controller-uid"))
                    .endMetadata().withSpec(first.getSpec()).build();
            cluster.client().resource(second).create();
            await("the second pod has succeeded").until(() -> namespace.pods("report").stream()
                    .filter(pod -> pod.getStatus().getPhase().equals("Succeeded")).count() == 2);
            assertThat(starts()).isEqualTo(starts);
        }
    }

    @Test
    void aPodThatHasLostTheLeaseToAnotherIsReplacedAndNotResumed(Release release) {
        String target = " -n " + release.namespace();
        try (TestNamespace namespace = new TestNamespace(cluster, "whole-resume")) {
            cluster.apply(release.namespace(),
                    namespace.injectWith(Release.IMAGE,
                            """
                                    {apiVersion: apps/v1, kind: Deployment, metadata: {name: stale}, spec: {selector: {matchLabels: {app: stale}},
                                      template: {metadata: {labels: {app: stale}}, spec: {%s}}}}
                                    """
                                    .formatted(pod(FOREVER))));
        }
        Pod first = await("the first pod").until(() -> cluster.pods(release.namespace(), "app=stale").stream()
                .filter(Readiness::isPodReady).findFirst(), found -> found.isPresent()).orElseThrow();
        cluster.kubectl("scale deployment stale --replicas 2" + target);
        await("the second pod's agent").until(() -> cluster.pods(release.namespace(), "app=stale").stream()
                .anyMatch(pod -> !Cluster.name(pod).equals(Cluster.name(first)) && cluster
                        .tryKubectl("logs -c highlander-guard " + Cluster.name(pod) + target).output()
                        .contains("waiting for the lease")));

        cluster.kubectl("annotate lease guard.deployment.stale guard.highlander.plexobject.io/switchover=*" + target);
        await("the first pod is gone").until(() -> cluster.client().resource(first).get() == null);
        await("the second pod's programs").until(() -> starts().size() >= 8);
        assertThat(starts()).map(start -> start.split(" ", -1)[0]).containsExactlyInAnyOrder("init", "proxy", "main",
                "cron", "init", "proxy", "main", "cron");
        cluster.kubectl("delete deployment stale --cascade=foreground" + target);
    }

    private String pod(String work) {
        return "terminationGracePeriodSeconds: 2, volumes: [%s], initContainers: [%s, %s], containers: [%s, %s]"
                .formatted(witness.volume(), container("init", 1001, "true", ""),
                        container("proxy", 1002, "touch /tmp/up; " + FOREVER,
                                "restartPolicy: Always, startupProbe: {exec: {command: [test, -e, /tmp/up]}, periodSeconds: 1, failureThreshold: 30}"),
                        container("main", 1003, work, ""), container("cron", 1004, work, ""));
    }

    private String container(String name, int user, String script, String more) {
        return ("{name: %1$s, image: 'busybox:1.36', securityContext: {runAsUser: %2$s}, volumeMounts: [%3$s],"
                + " command: [sh, -c, 'umask 0; echo $0 $HIGHLANDER_EPOCH >>/witness/starts; %4$s', %1$s], %5$s}")
                .formatted(name, user, witness.mount(), script, more);
    }

    private List<String> starts() {
        Path file = witness.directory().resolve("starts");
        try (Stream<String> lines = Files.exists(file) ? Files.lines(file) : Stream.empty()) {
            return lines.toList();
        } catch (IOException e) {
            throw new AssertionError("cannot read " + file, e);
        }
    }
}
