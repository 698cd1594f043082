package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The guard under a real kubelet, in an image without glibc. */
@ExtendWith(EndToEnd.class)
class GuardTest {
    private static final String RESTRICTED = "securityContext: {runAsNonRoot: true, runAsUser: 1000, allowPrivilegeEscalation: false,"
            + " capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}";
    private static final String SERVER = "echo $HIGHLANDER_EPOCH >/tmp/index.html; exec httpd -f -p 8000 -h /tmp";

    private final Cluster cluster;
    private final Controllers controllers;

    GuardTest(Cluster cluster, Release release) {
        this.cluster = cluster;
        this.controllers = release.controllers();
    }

    @Test
    void everyKindRunsWherePodSecurityIsRestricted() {
        String namespace = restrictedNamespace("guarded");
        String daemon = RESTRICTED + ", guard: {}, script: {commands: ['echo epoch $HIGHLANDER_EPOCH', 'sleep 1000']}";
        apply(namespace, "Process", "guarded-process", daemon);
        apply(namespace, "Persistent", "guarded-set", daemon + ", replicas: 1");
        apply(namespace, "Service", "guarded-service", RESTRICTED
                + ", guard: {}, replicas: 1, healthCheckPath: /, ports: [{name: web, containerPort: 8000}], command: [sh, -c, '"
                + SERVER + "']");
        apply(namespace, "CronJob", "guarded-cron",
                RESTRICTED
                        + ", guard: {}, schedule: '0 0 1 1 *', script: {commands: ['test $HIGHLANDER_EPOCH -ge 1']}");
        controllers.awaitHealthy("guarded-process", "guarded-set", "guarded-service", "guarded-cron");
        controllers.highlander("run guarded-cron");

        await("the run has succeeded").until(() -> !cluster
                .kubectl("get cronjob guarded-cron -o jsonpath={.status.lastSuccessfulTime} -n " + namespace)
                .isEmpty());
        assertThat(controllers.highlander("logs guarded-process")).containsPattern("epoch [1-9][0-9]*");
        assertThat(cluster.kubectl("get wlper guarded-set -o jsonpath={.status.guard.holder} -n " + namespace))
                .isEqualTo("guarded-set-0");
        controllers.assertNoCrashOrDenial();
        cluster.kubectl("delete wlp,wlc,wls,wlper --all -n " + namespace);
    }

    @Test
    void withKubeletAndAgentFrozenTheProgramStopsBeforeItsLeaseExpires() throws Exception {
        Witness witness = new Witness(cluster);
        String namespace = controllers.workloadNamespace();
        apply(namespace, "Process", "frozen", "guard: {standbys: 1}, command: [sh, -c, %s], template: %s"
                .formatted(witness.command().replaceFirst("\"$", "; trap '' TERM; sleep 1000\""), witness.template()));
        await("a holder and a standby").until(() -> witness.starts() == 1 && guard(namespace, "standbys").equals("1"));
        String holder = guard(namespace, "holder");
        List<String> frozen = List.of(
                Files.readString(Path.of(System.getProperty("e2e.cluster"), "kubelet.pid")).strip(),
                NodeProcesses.agentOf(cluster, namespace, holder));

        NodeProcesses.signal("STOP", frozen);
        long beatsAtExpiry;
        try {
            await("the expiry").atMost(Duration.ofSeconds(30)).until(() -> !cluster
                    .kubectl("get events -o name --field-selector reason=PodLost,involvedObject.name=frozen -n "
                            + namespace)
                    .isBlank());
            beatsAtExpiry = witness.beatsOfTheFirst();
        } finally {
            NodeProcesses.signal("CONT", frozen);
        }
        await("a holder and a new standby").until(() -> witness.starts() >= 2 && !guard(namespace, "holder").isEmpty()
                && guard(namespace, "standbys").equals("1"));
        assertThat(witness.beatsOfTheFirst()).as("heartbeats of the first instance").isEqualTo(beatsAtExpiry);
        assertThat(witness.starts()).as("the standby on the same node took over, and stayed").isEqualTo(2);
        assertThat(witness.overlaps()).isZero();
        cluster.kubectl("delete wlp frozen --wait=false -n " + namespace);
    }

    @Test
    void anInjectedDeploymentIsActivePassiveAndItsRollOutsComplete() {
        String namespace = restrictedNamespace("injected");
        String chart = """
                apiVersion: v1
                kind: Service
                metadata: {name: web}
                spec: {selector: {app: web}, ports: [{port: 8000}]}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      containers:
                        - {name: web, image: 'busybox:1.36', %s, command: [sh, -c, '%s'],
                           readinessProbe: {httpGet: {port: 8000}}, livenessProbe: {tcpSocket: {port: 8000}, failureThreshold: 1, initialDelaySeconds: 5}}
                """
                .formatted(RESTRICTED, SERVER);
        cluster.apply(namespace, Command.run(chart, List.of("kubectl", "exec", "-i", "-n", controllers.namespace(),
                controllers.leader(), "--", "highlander", "inject", "-f", "-")).succeeded());
        cluster.kubectl("rollout status deployment/web --timeout=3m -n " + namespace);
        long first = servedEpoch(namespace, 0);

        cluster.kubectl("rollout restart deployment/web -n " + namespace);
        cluster.kubectl("rollout status deployment/web --timeout=3m -n " + namespace);
        servedEpoch(namespace, first);
        // The old holder has restarted to hand over, and may still be terminating.
        assertThat(cluster.pods(namespace, "app=web")).filteredOn(pod -> !pod.isMarkedForDeletion()).hasSize(2)
                .flatExtracting((Pod pod) -> pod.getStatus().getContainerStatuses())
                .allMatch(container -> container.getRestartCount() == 0, "never restarted");
        cluster.kubectl("delete deployment web web-standby -n " + namespace);
    }

    /** Waits until the Service has one endpoint, which serves an epoch above the given one. */
    private long servedEpoch(String namespace, long above) {
        return await("one endpoint with a new epoch").until(() -> {
            String addresses = cluster
                    .kubectl("get endpointslices -o jsonpath={.items[*].endpoints[*].addresses[*]} -n " + namespace)
                    .strip();
            String page = addresses.isEmpty() || addresses.contains(" ")
                    ? ""
                    : Command.run("",
                            List.of("curl", "-s", "-m", "2", "--noproxy", "*", "http://" + addresses + ":8000/"))
                            .output().strip();
            return page.isEmpty() ? 0 : Long.parseLong(page);
        }, epoch -> epoch > above);
    }

    private String guard(String namespace, String field) {
        return cluster.kubectl("get wlp frozen -o jsonpath={.status.guard." + field + "} -n " + namespace);
    }

    private String restrictedNamespace(String name) {
        cluster.createNamespace(name);
        cluster.kubectl("label --overwrite namespace " + name + " pod-security.kubernetes.io/enforce=restricted");
        return name;
    }

    private void apply(String namespace, String kind, String name, String spec) {
        cluster.apply(namespace, """
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s, labels: {highlander.plexobject.io/tenant: %s}}
                spec: {image: 'busybox:1.36', gracePeriod: 2s, %s}
                """.formatted(kind, name, controllers.tenant(), spec));
    }
}
