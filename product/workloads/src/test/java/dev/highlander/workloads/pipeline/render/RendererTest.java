package dev.highlander.workloads.pipeline.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.Workloads;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RendererTest {
    private static final RenderIdentity ME = new RenderIdentity("controller-1", "primary", "team-a");

    @Test
    void everyFieldOfAProcessIsRenderedIntoItsPod() {
        Pod pod = pod("""
                name: data-processor
                namespace: batch
                image: mycompany/data-processor:latest
                script: {commands: ["echo start", "/app/process-data.sh"], shell: /bin/bash}
                env: {B: "2", A: "1"}
                resources: {cpuRequest: 100m, memoryRequest: 64Mi, cpuLimit: 200m, memoryLimit: 128Mi}
                configMaps: [settings]
                secrets: [login]
                labels: {team: data, app: mine}
                annotations: {note: hello, highlander.plexobject.io/epoch: "7"}
                nodeSelector: {disk: ssd}
                restartPolicy: OnFailure
                terminationGracePeriod: 1m500ms
                ports: [{name: http, containerPort: 8080, servicePort: 80}]
                sidecars:
                  - name: helper
                    image: helper:1
                    command: [run]
                    args: [fast]
                    env: {LEVEL: debug}
                    resources: {cpuRequest: 5m, memoryRequest: 8Mi, cpuLimit: 10m, memoryLimit: 16Mi}
                    volumeMounts: [{name: settings, mountPath: /settings, readOnly: true}]
                    securityContext:
                      {privileged: false, runAsUser: 7, runAsGroup: 8, runAsNonRoot: true, readOnlyRootFilesystem: true}
                """);
        assertThat(new KubernetesSerialization().asYaml(pod)).isEqualTo("""
                ---
                apiVersion: "v1"
                kind: "Pod"
                metadata:
                  annotations:
                    note: "hello"
                  labels:
                    app: "data-processor"
                    cluster-name: "primary"
                    controller-id: "controller-1"
                    highlander.plexobject.io/kind: "process"
                    highlander.plexobject.io/tenant: "team-a"
                    managed-by: "k8-highlander"
                    team: "data"
                  name: "data-processor-pod"
                  namespace: "batch"
                spec:
                  containers:
                  - args:
                    - "-c"
                    - |
                      set -e
                      echo start
                      /app/process-data.sh
                    command:
                    - "/bin/bash"
                    env:
                    - name: "A"
                      value: "1"
                    - name: "B"
                      value: "2"
                    image: "mycompany/data-processor:latest"
                    name: "main"
                    ports:
                    - containerPort: 8080
                      name: "http"
                    resources:
                      limits:
                        cpu: "200m"
                        memory: "128Mi"
                      requests:
                        cpu: "100m"
                        memory: "64Mi"
                    volumeMounts:
                    - mountPath: "/etc/config/settings"
                      name: "config-0"
                      readOnly: true
                    - mountPath: "/etc/secrets/login"
                      name: "secret-0"
                      readOnly: true
                  - args:
                    - "fast"
                    command:
                    - "run"
                    env:
                    - name: "LEVEL"
                      value: "debug"
                    image: "helper:1"
                    name: "helper"
                    resources:
                      limits:
                        cpu: "10m"
                        memory: "16Mi"
                      requests:
                        cpu: "5m"
                        memory: "8Mi"
                    securityContext:
                      privileged: false
                      readOnlyRootFilesystem: true
                      runAsGroup: 8
                      runAsNonRoot: true
                      runAsUser: 7
                    volumeMounts:
                    - mountPath: "/settings"
                      name: "config-0"
                      readOnly: true
                  nodeSelector:
                    disk: "ssd"
                  restartPolicy: "OnFailure"
                  terminationGracePeriodSeconds: 61
                  volumes:
                  - configMap:
                      name: "settings"
                    name: "config-0"
                  - name: "secret-0"
                    secret:
                      secretName: "login"
                """);
    }

    @Test
    void aServiceIsADeploymentAndAServiceInFrontOfIt() {
        check("service.yaml", WorkloadKind.SERVICE, """
                name: admin-api
                image: mycompany/admin-api:1
                replicas: 1
                labels: {team: data}
                annotations: {note: hello}
                ports: [{name: http, containerPort: 8080, servicePort: 80}]
                healthCheckPath: /healthz
                readinessTimeout: 2m
                env: {LOG_LEVEL: info}
                envFrom: [{secretRef: {name: login}}]
                securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                serviceAccountName: robot
                imagePullSecrets: [{name: registry}]
                tolerations: [{key: dedicated, operator: Exists}]
                affinity:
                  podAntiAffinity:
                    requiredDuringSchedulingIgnoredDuringExecution:
                      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: noisy}}}
                """);
    }

    @Test
    void aPersistentSetIsAStatefulSetWithClaimsAndAHeadlessService() {
        check("persistent.yaml", WorkloadKind.PERSISTENT,
                """
                        name: message-queue
                        image: mq:1
                        replicas: 2
                        serviceName: mq
                        ports: [{name: mq, containerPort: 1414}]
                        healthCheckPath: /ready
                        healthCheckPort: 9443
                        persistentVolumes: [{name: data, mountPath: /var/mqm, size: 10Gi, storageClassName: fast}]
                        sidecars: [{name: backup, image: 'backup:1', volumeMounts: [{name: data, mountPath: /data, readOnly: true}]}]
                        """);
    }

    @Test
    void aCronJobIsRenderedWithoutConcurrentRuns() {
        check("cronjob.yaml", WorkloadKind.CRON_JOB, """
                name: daily-report
                schedule: "0 0 * * *"
                timeZone: Europe/Berlin
                image: report:1
                script: {commands: [/app/report]}
                configMaps: [settings]
                """);
    }

    /** Compares with a file of {@code src/test/resources/rendered}. */
    private static void check(String file, WorkloadKind kind, String yaml) {
        String all = Renderer.desired(Workloads.of(kind, yaml), ME).stream()
                .map(rendered -> new KubernetesSerialization().asYaml(rendered.object())).collect(Collectors.joining());
        assertThat(Path.of("src", "test", "resources", "rendered", file)).content().isEqualTo(all);
    }

    @Test
    void aPersistentSetWithOtherServicePortsGetsAServiceThatMapsThem() {
        assertThat(service("{name: a, containerPort: 80, servicePort: 81}").getSpec().getClusterIP()).isNull();
        assertThat(service("{name: a, containerPort: 80, servicePort: 80}").getSpec().getClusterIP()).isEqualTo("None");
    }

    private static Service service(String port) {
        return (Service) Renderer.desired(Workloads.of(WorkloadKind.PERSISTENT,
                "{name: q, image: mq, ports: [" + port + "]}"), ME).getLast().object();
    }

    @Test
    void aSuspendedWorkloadHasNoReplicasAndOneWithoutPortsHasNoService() {
        assertThat(
                Renderer.desired(Workloads.of(WorkloadKind.SERVICE, "{name: s, image: i, replicas: 3, suspend: true}"),
                        ME))
                .singleElement().satisfies(rendered -> assertThat(((Deployment) rendered.object()).getSpec()
                        .getReplicas()).isZero());
    }

    @Test
    void theFingerprintOfAProcessIsStableAcrossVersions() {
        assertThat(fingerprint("{name: p, image: busybox, env: {A: '1'}, script: {commands: [date]}}", ME))
                .isEqualTo("a7840d756298f73ba9f4654414d7a0dc");
    }

    @Test
    void withoutAScriptTheCommandIsRunAsItIs() {
        Container main = pod("{name: p, image: busybox, command: [sleep], args: ['60']}").getSpec().getContainers()
                .getFirst();
        assertThat(main.getCommand()).containsExactly("sleep");
        assertThat(main.getArgs()).containsExactly("60");
    }

    @Test
    void theFingerprintDependsOnTheSpecButNotOnControllerOrFieldOrder() {
        String one = fingerprint("{name: p, image: busybox, env: {A: '1', B: '2'}, labels: {x: y, a: b}}", ME);
        assertThat(fingerprint("{labels: {a: b, x: y}, env: {B: '2', A: '1'}, image: busybox, name: p}",
                new RenderIdentity("controller-2", "primary", "team-a"))).isEqualTo(one);
        assertThat(fingerprint("{name: p, image: busybox, env: {A: '1', B: '3'}, labels: {x: y, a: b}}", ME))
                .isNotEqualTo(one);
        assertThat(fingerprint("{name: p, image: busybox, env: {A: '1', B: '2'}, labels: {x: y, a: b}, maxRestarts: 9}",
                ME))
                .as("how often it is brought back is no reason to restart it").isEqualTo(one);
    }

    private static Pod pod(String yaml) {
        return (Pod) Renderer.desired(Workloads.process(yaml), ME).getFirst().object();
    }

    private static String fingerprint(String yaml, RenderIdentity identity) {
        return Renderer.desired(Workloads.process(yaml), identity).getFirst().fingerprint();
    }
}
