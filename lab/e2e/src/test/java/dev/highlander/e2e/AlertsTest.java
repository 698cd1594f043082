package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What Alertmanager sends about healthy and broken workloads through a drain, an upgrade and a killed leader. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
@Order(EndToEnd.AFTER_SHARED)
class AlertsTest {
    private static final String IMAGE = "image: 'busybox:1.36', ";
    private static final String RUNS = "command: [sh, -c, 'trap \"exit 0\" TERM; sleep 9999 & wait']";
    /** The drain must not restart the broken ones. */
    private static final String STAYS = ", nodeSelector: {kubernetes.io/hostname: node-1}";
    private static final String GUARDED = ", replicas: 1, guard: {}";
    private static final String NEVER_DUE = ", schedule: '0 0 29 2 *', backoffLimit: 0, restartPolicy: Never";
    private static final Pattern COMMAND = Pattern.compile("`highlander ([^`]+)`");

    /** What the first command in its alerts must show, by broken workload. */
    private static final Map<String, String> CAUSES = Map.of("bad-image", "ErrImageNeverPull", "no-memory", "OOMKilled",
            "given-up", "exited with code 3", "scaled", "spec.replicas", "report", "exited with code 4");
    private static final List<String> STATES = List.of("HighlanderGuardVacant bad-image",
            "HighlanderWorkloadGivenUp given-up", "HighlanderWorkloadGivenUp scaled",
            "HighlanderWorkloadUnhealthy bad-image", "HighlanderWorkloadUnhealthy no-memory",
            "HighlanderWorkloadUnhealthy given-up", "HighlanderWorkloadUnhealthy scaled",
            "HighlanderWorkloadUnhealthy report");
    private static final String CRASHING = "HighlanderWorkloadCrashing no-memory";
    private static final String RUN_LOST = "HighlanderCronRunLost report";

    private final Cluster cluster;
    private final Release release;
    private final Controllers controllers;

    AlertsTest(Cluster cluster) {
        this.cluster = cluster;
        cluster.reset();
        release = Release.install(cluster, "alerts", "{replicaCount: 2}");
        controllers = release.controllers();
    }

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void onlyBrokenWorkloadsAlertOnceAndUntilTheirRepair() throws IOException {
        List<String> expected = Stream.concat(STATES.stream(), Stream.of(CRASHING, RUN_LOST)).toList();
        try (Monitoring monitoring = new Monitoring(release)) {
            cluster.onlyOn("node-2", this::startHealthyWorkloads);
            startBrokenWorkloads();
            awaitAlerts(monitoring, "firing", List.of("HighlanderGuardVacant bad-image", CRASHING, RUN_LOST));

            drain();
            awaitAlerts(monitoring, "firing", expected);
            assertThat(monitoring.sent()).allSatisfy(this::assertCommandShowsCause);
            upgrade();
            killLeader();
            await("only the lost run resolves").during(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(monitoring.alerts("resolved")).isSubsetOf(RUN_LOST));

            repair();
            awaitAlerts(monitoring, "resolved", STATES);
            assertThat(monitoring.alerts("firing")).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private void startHealthyWorkloads() {
        apply("Process", "worker", IMAGE + RUNS);
        apply("Service", "web", IMAGE + RUNS + GUARDED);
        apply("Persistent", "db", IMAGE + RUNS + ", replicas: 1");
        apply("CronJob", "tick", IMAGE + "command: ['true'], schedule: '* * * * *'");
        controllers.awaitHealthy("worker", "web", "db", "tick");
    }

    private void startBrokenWorkloads() {
        apply("Service", "bad-image", "image: 'busybox:typo', " + RUNS + GUARDED + STAYS
                + ", template: {spec: {containers: [{name: main, imagePullPolicy: Never}]}}");
        apply("Service", "no-memory", IMAGE + "replicas: 1, resources: {memoryLimit: 16Mi},"
                + " command: [sh, -c, 'sleep 3; exec dd if=/dev/zero of=/dev/null bs=60M count=1'],"
                + " template: {spec: {containers: [{name: main, readinessProbe: {tcpSocket: {port: 80}}}]}}" + STAYS);
        apply("Process", "given-up",
                IMAGE + "command: [sh, -c, 'exit 3'], restartPolicy: Never, maxRestarts: 1" + STAYS);
        apply("Service", "scaled", IMAGE + RUNS + GUARDED + STAYS);
        apply("CronJob", "report", IMAGE + "command: [sh, -c, 'exit 4']" + NEVER_DUE + STAYS);
        controllers.awaitHealthy("scaled", "report");
        cluster.kubectl("scale wls/scaled --replicas=2 -n " + release.namespace());
        controllers.highlander("run report");
    }

    private void assertCommandShowsCause(Monitoring.Notification notification) {
        String workload = notification.alert().substring(notification.alert().indexOf(' ') + 1);
        assertThat(CAUSES).containsKey(workload);
        List<String> outputs = COMMAND.matcher(notification.description()).results()
                .map(command -> controllers.highlander(command.group(1))).toList();
        assertThat(outputs).first().asString().contains(CAUSES.get(workload));
    }

    private void drain() {
        System.out.println("draining node-2");
        cluster.kubectl("drain node-2 --ignore-daemonsets --delete-emptydir-data --timeout=4m");
        cluster.kubectl("uncordon node-2");
        controllers.awaitReady();
    }

    private void upgrade() {
        System.out.println("upgrading the release");
        cluster.helm(
                "upgrade " + release.name() + " " + Release.CHART + " --reuse-values -n " + controllers.namespace(),
                "{podAnnotations: {upgraded: 'yes'}}");
        controllers.awaitReady();
    }

    private void killLeader() {
        System.out.println("killing the leader");
        Pod leader = cluster.client().pods().inNamespace(controllers.namespace()).withName(controllers.leader())
                .require();
        long epoch = controllers.epoch();
        cluster.firstProcess(leader.getSpec().getNodeName(),
                leader.getStatus().getContainerStatuses().getFirst().getContainerID()).orElseThrow().destroyForcibly();
        await("a new leader").until(() -> controllers.epoch() > epoch);
    }

    private void repair() {
        System.out.println("repairing the workloads");
        apply("Service", "bad-image", IMAGE + RUNS + GUARDED);
        apply("Service", "no-memory", IMAGE + RUNS + ", replicas: 1");
        apply("Process", "given-up", IMAGE + RUNS);
        cluster.kubectl("scale wls/scaled --replicas=1 -n " + release.namespace());
        cluster.kubectl("delete wlc/report -n " + release.namespace());
    }

    private static void awaitAlerts(Monitoring monitoring, String status, List<String> alerts) {
        await(status + " alerts").atMost(Duration.ofMinutes(12))
                .untilAsserted(() -> assertThat(monitoring.alerts(status)).containsAll(alerts));
    }

    private void apply(String kind, String name, String spec) {
        release.apply("""
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s}
                spec: {%s}
                """.formatted(kind, name, spec));
    }
}
