package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code inject} says or refuses before a running pod is replaced. */
class PreflightTest {
    private static final String ENDPOINTS = """
            ---
            {kind: EndpointSlice, metadata: {name: kubernetes}, endpoints: [{addresses: [10.1.2.3]}], ports: [{port: 16443}]}
            """;
    private static final String OUTSIDE_CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: outside}}]";

    private final Manifests manifests = new Manifests();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {to: [{ipBlock: {cidr: 10.1.2.3/32}}]}                      | ''
            {to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.2.0.0/15]}}]} | ''
            {to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/15]}}]} | addresses [10.1.2.3]
            {to: [{ipBlock: {cidr: "::/0"}}, {ipBlock: {cidr: wrong}}]} | no program starts
            {ports: [{port: 443}, {port: 24816}]}                       | TCP ports [16443]
            {ports: [{port: 16443}]}                                    | port 24816
            {ports: [{port: 16443}, {port: 24816, protocol: UDP}]}      | ''
            {ports: [{port: 1025, endPort: 65535}]}                     | ''
            """)
    void anEgressRuleMustCoverTheApiServersEndpointAndTheWitnesses(String rule, String expected) {
        assertWarning(withEgress(rule) + ENDPOINTS, expected);
    }

    @Test
    void anIpBlockMayNotBeEnoughForCilium() {
        String chart = withEgress("{to: [{ipBlock: {cidr: 10.0.0.0/8}}]}");
        assertWarning(chart, "entity kube-apiserver");
        assertWarning(chart + ENDPOINTS + "---\n{kind: APIGroup, name: cilium.io}", "entity kube-apiserver");
        assertWarning(chart + "---\n{kind: CiliumNetworkPolicy, spec: {egress: [{toEntities: [kube-apiserver]}]}}", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            command: [/init, serve]                                                  | starts /init
            command: [/lib/systemd/systemd]                                          | needs PID 1
            command: [sh, -c], args: ["prepare; exec /sbin/init"]                    | starts /sbin/init
            command: [sh, -c, "prepare && exec 'init'"]                              | starts init
            command: [/bin/sh, -c, /init]                                            | starts /init
            command: [/entrypoint.sh], args: [/usr/sbin/init]                        | starts /usr/sbin/init
            command: [cp, -r, /seed, /init]                                          | ''
            command: [sh, /scripts/start.sh]                                         | ''
            command: [db, init]                                                      | ''
            command: [/scripts/init]                                                 | ''
            command: [/init], env: [{name: HIGHLANDER_PID_NAMESPACE, value: "false"}] | ''
            env: [{name: HIGHLANDER_PID_NAMESPACE, value: "true"}]                   | ports below 1024
            env: [{name: HIGHLANDER_PID_NAMESPACE, value: "true"}], securityContext: {capabilities: {add: [SYS_ADMIN]}} | ''
            restartPolicy: Never                                                     | stays down
            startupProbe: {grpc: {port: 1, mode: TLS}}                               | startupProbe.grpc.mode
            lifecycle: {preStop: {httpGet: {port: 1, protocol: HTTP2}}}              | lifecycle.preStop.httpGet.protocol
            readinessProbe: {httpGet: {port: 1, protocol: HTTP2}}                    | ''
            """)
    void aContainerThatBehavesDifferentlyUnderTheGateIsNamed(String container, String expected) {
        assertWarning(workload("StatefulSet", "web", "", container), expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sh, /w/boot              | mountPath: /w                  | ''                          | starts /init
            sh, -c, "cd /; /w/boot"  | mountPath: /w/                 | ''                          | starts /init
            /run.sh                  | mountPath: /run.sh, subPath: boot | ''                       | starts /init
            /w/bin/go                | mountPath: /w                  | {key: boot, path: bin/go}   | starts /init
            sh, /w/plain             | mountPath: /w                  | ''                          | ''
            sh, /wboot               | mountPath: /w                  | ''                          | ''
            """)
    void anInitIsFoundInTheScriptThatIsStartedFromAConfigMap(String command, String mount, String items,
            String expected) {
        String chart = workload("StatefulSet", "web", "",
                "command: [" + command + "], volumeMounts: [{name: w, " + mount + "}]").replace("containers:",
                        "volumes: [{name: w, configMap: {name: scripts, items: [" + items + "]}}], containers:");
        assertWarning(
                chart + """
                        ---
                        {kind: ConfigMap, metadata: {name: scripts}, data: {boot: "prepare\\nexec /init", plain: "# exec /init\\nexec web"}}
                        """,
                expected);
    }

    @ParameterizedTest
    @CsvSource({"{level: 's0:c2'}, container sync has another seLinuxOptions.level", "{level: 's0:c1'}, ''", "{}, ''"})
    void aGuardedContainerNeedsTheAgentsSeLinuxLevel(String options, String expected) {
        assertWarning(workload("StatefulSet", "web", "", "").replace("containers: [",
                "securityContext: {seLinuxOptions: {level: 's0:c1'}}, containers: [{name: sync, image: sync,"
                        + " securityContext: {seLinuxOptions: " + options + "}}, "),
                expected);
    }

    @ParameterizedTest
    @CsvSource({"a, only one node", "'a, b', ''"})
    void aPodThatCannotMoveIsNamed(String hosts, String expected) {
        assertWarning(deployment("", "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
                + " {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: ["
                + hosts + "]}]}]}}}"), expected);
    }

    @Test
    void aClaimOutsideTheManifestCountsAsExclusiveUnlessTheUserSaysOtherwise() {
        String chart = deployment("", OUTSIDE_CLAIM);
        assertThat(surge(chart)).isZero();
        assertThat(manifests.warnings.getFirst()).contains("claim outside", "keep-old-pod");
        assertThat(surge(chart.replace("{name: web}", "{name: web, annotations: {" + Annotations.PREFIX
                + "keep-old-pod: 'true'}}"))).isOne();
        assertThat(surge(chart
                + "---\n{kind: PersistentVolumeClaim, metadata: {name: outside}, spec: {accessModes: [ReadWriteMany]}}"))
                .isOne();

        manifests.inject(deployment("replicas: 2,", OUTSIDE_CLAIM));
        assertThat(manifests.warnings)
                .anyMatch(warning -> warning.contains("a standby on another node cannot mount it"));
    }

    @ParameterizedTest
    @CsvSource({"passive: exportr, names exportr", "entrypoint: /other, has a command",
        "enabled: \"false\", set the label"})
    void anOptionOfTheLabelThatHasNoEffectIsNamed(String option, String expected) {
        String set = workload("StatefulSet", "web", "", "command: [serve]").replace("{name: web}",
                "{name: web, annotations: {" + Annotations.PREFIX + option + "}}");
        assertThat(new LabelInjector(Manifests.objects(set).getFirst()).ignoredOptions()).singleElement().asString()
                .contains(expected);
    }

    @Test
    void kindDistinguishesObjectsWithSameName() {
        manifests.only = Set.of("deployment/shop");
        assertThat(manifests.inject(workload("Deployment", "shop", "", "") + workload("StatefulSet", "shop", "", "")))
                .contains("guard.deployment.shop").doesNotContain("guard.statefulset.shop");
    }

    @Test
    void oneMisspeltNameAmongOthersIsAnError() {
        String chart = workload("Deployment", "shop", "", "") + workload("Deployment", "queue", "", "");
        String guarded = manifests.inject(chart);
        manifests.only = Set.of("shop", "qeue");
        assertThatThrownBy(() -> manifests.inject(chart)).hasMessageContainingAll("`qeue`", "queue");
        assertThatThrownBy(() -> manifests.uninject(chart)).hasMessageContaining("`qeue`");
        assertThatThrownBy(() -> manifests.uninject(guarded)).hasMessageContaining("`qeue`");
    }

    @Test
    void aContainerThatNeverRestartsGetsNoStandbyWithOutdatedSecrets() {
        assertThat(manifests.inject(workload("Deployment", "web", "replicas: 2,",
                "restartPolicy: Never, envFrom: [{secretRef: {name: keys}}]"))).doesNotContain("web-standby");
    }

    private int surge(String chart) {
        return Manifests.object(manifests.inject(chart), "Deployment").at("/spec/strategy/rollingUpdate/maxSurge")
                .asInt(-1);
    }

    private static String deployment(String spec, String pod) {
        return workload("Deployment", "web", spec, "").replace("containers:", pod + ", containers:");
    }

    private static String withEgress(String rule) {
        return workload("StatefulSet", "web", "", "")
                + "---\n{kind: NetworkPolicy, metadata: {name: strict}, spec: {podSelector: {}, egress: [" + rule
                + "]}}\n";
    }

    /** An empty text expects none. */
    private void assertWarning(String chart, String expected) {
        manifests.warnings.clear();
        manifests.inject(chart);
        assertThat(manifests.warnings).hasSize(expected.isEmpty() ? 0 : 1)
                .allMatch(warning -> warning.contains(expected));
    }
}
