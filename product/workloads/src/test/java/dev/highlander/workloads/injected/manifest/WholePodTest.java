package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.guarded;
import static dev.highlander.workloads.injected.manifest.Manifests.objects;
import static dev.highlander.workloads.injected.manifest.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.KeptGuard;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which containers are guarded, and which pods get standbys. */
class WholePodTest {
    private static final String OTHERS = """
            initContainers: [{name: logs, image: logs, restartPolicy: Always}, {name: migrate, image: tool, command: [migrate]},
              {name: proxy, image: proxy, restartPolicy: Always, livenessProbe: {tcpSocket: {port: 1}}}],
            containers: [{name: cron, image: cron, volumeMounts: [{name: data, mountPath: /data}]},""";
    private static final String SERVICE = """
            ---
            {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
            """;

    private final Manifests manifests = new Manifests();

    @Test
    void everyContainerWaitsAtAGateOfItsOwnAndNoneMoves() {
        ManifestObject web = find(manifests.inject(withOthers("StatefulSet", "", "logs")), "web");
        PodSpec pod = web.podSpec();

        assertThat(pod.getInitContainers()).extracting(Container::getName).containsExactly("highlander-gate", "logs",
                "highlander-guard", "migrate", "proxy");
        assertThat(coverage(web)).isEqualTo(new PodContainers(List.of("migrate", "proxy", "cron", "web"),
                List.of("logs"), List.of(), List.of()));
        assertThat(pod.getInitContainers().get(2).getEnv())
                .anyMatch(variable -> variable.getName().equals("GUARD_GATES")
                        && variable.getValue().equals("init.migrate sidecar.proxy container.cron"));
        Container cron = pod.getContainers().getFirst();
        assertThat(cron.getCommand()).containsSequence("--grant", "/.highlander/agent/grant.container.cron");
        assertThat(cron.getVolumeMounts().getLast().getSubPath()).isEqualTo("container.cron");
        assertThat(pod.getInitContainers()).as("with one, some kubelets restart no container")
                .allMatch(container -> container.getStartupProbe() == null);
        assertThat(pod.getInitContainers().getLast().getLivenessProbe().getExec()).isNotNull();
        assertThat(manifests.warnings).singleElement().asString().contains("volume data is a hostPath");
    }

    @ParameterizedTest
    @CsvSource({"Always, true", "Never, false"})
    void allContainersOfAnImageHaveOneVersion(String policy, boolean pinned) {
        String plain = workload("StatefulSet", "web", "", "").replace("containers: [",
                "initContainers: [{name: migrate, image: 'registry.test/web:1', command: [migrate], imagePullPolicy: "
                        + policy + "}], containers: [");
        String injected = manifests.inject(plain);
        PodSpec pod = find(injected, "web").podSpec();
        assertThat(List.of(pod.getInitContainers().getLast(), pod.getContainers().getFirst()))
                .extracting(Container::getImage)
                .containsOnly("registry.test/web:1" + (pinned ? "@" + Manifests.DIGEST : ""));
        assertThat(find(manifests.uninject(injected), "web").podSpec()).isEqualTo(find(plain, "web").podSpec());
    }

    @Test
    void aContainerStaysGuardedWhenAWebhookWrapsItsCommand() {
        PodSpec pod = find(manifests.inject(workload("StatefulSet", "web", "", "")), "web").podSpec();
        Container main = pod.getContainers().getFirst();
        main.setArgs(Stream.concat(main.getCommand().stream(), main.getArgs().stream()).toList());
        main.setCommand(List.of("/vault/vault-env"));
        assertThat(PodContainers.of(null, pod).guarded()).containsExactly("web");
        main.setArgs(List.of("ls", main.getArgs().getFirst()));
        assertThat(PodContainers.of(null, pod).unguarded()).containsExactly("web");
    }

    @Test
    void argoCdPrunesTheAgentsRightsOnlyAfterTheRollout() {
        assertThat(objects(manifests.inject(workload("StatefulSet", "web", "", ""))))
                .filteredOn(object -> !object.isWorkload())
                .extracting(right -> right.texts("/metadata/annotations").get("argocd.argoproj.io/sync-options"))
                .containsOnly("Delete=false,PruneLast=true");
    }

    @Test
    void theAgentGetsTheSeLinuxOptionsOfTheMainContainerButNotByAnUpgradeAlone() {
        JsonNode guarded = Manifests.object(new Manifests().inject(
                Manifests.workload("Deployment", "web", "", "securityContext: {seLinuxOptions: {level: 's0:c1,c2'}}")),
                "Deployment");
        assertThat(guarded.at("/spec/template/spec/initContainers").findValuesAsText("level"))
                .containsExactly("s0:c1,c2", "s0:c1,c2");

        Deployment wanted = ManifestObject.JSON.convertValue(guarded, Deployment.class);
        Deployment earlier = ManifestObject.JSON.convertValue(guarded, Deployment.class);
        earlier.getSpec().getTemplate().getSpec().getInitContainers()
                .forEach(container -> container.getSecurityContext().setSeLinuxOptions(null));
        KeptGuard.keepImage(earlier, wanted);
        assertThat(wanted).isEqualTo(earlier);
    }

    @Test
    void uninjectRestoresEveryContainer() {
        String plain = withOthers("StatefulSet", "replicas: 1,", "");
        assertThat(find(manifests.uninject(manifests.inject(plain)), "web").podSpec())
                .isEqualTo(find(plain, "web").podSpec());
    }

    @Test
    void aContainerWithoutAKnownEntryPointIsAnErrorUnlessItIsPassive() {
        String plain = withOthers("StatefulSet", "", "").replace("image: cron", "image: missing");
        assertThatThrownBy(() -> manifests.inject(plain)).isInstanceOf(ManifestException.class)
                .hasMessageContainingAll("].command: found nothing", "no such image", "--entrypoint 'cron=", "passive");

        String sidecar = """
                ---
                {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
                  template: {metadata: {annotations: {%s}}, spec: {containers: [{name: web, image: web, command: [run]}],
                    initContainers: [{name: logs, image: missing}]}}}}
                """;
        assertThatThrownBy(() -> manifests.inject(sidecar.formatted("")))
                .hasMessageContainingAll("initContainers[0].command", "`missing` cannot be read");
        assertThat(coverage(find(manifests.inject(sidecar.formatted(Annotations.PREFIX + "passive: logs")), "web"))
                .unguarded()).isEmpty();
    }

    @Test
    void anImageWithoutAnEntryPointIsGuardedByItsArguments() {
        String plain = withOthers("StatefulSet", "replicas: 1,", "").replace("image: cron", "image: bare")
                .replace("registry.test/web", "bare");
        String injected = manifests.inject(plain);
        assertThat(find(injected, "web").podSpec().getContainers().getFirst().getCommand()).endsWith("--", "serve");
        assertThat(coverage(find(injected, "web")).unguarded()).isEmpty();
        assertThat(manifests.warnings).singleElement().asString().contains("volume data is a hostPath");
        assertThat(find(manifests.uninject(injected), "web").podSpec()).isEqualTo(find(plain, "web").podSpec());
    }

    @Test
    void aMinimalDeploymentStaysReviewable() {
        String injected = manifests
                .inject(workload("Deployment", "web", "replicas: 1, strategy: {type: Recreate},", "command: [serve]"));
        assertThat(objects(injected)).hasSize(6);
        assertThat(injected.lines()).hasSizeLessThanOrEqualTo(285);
    }

    @Test
    void theMainContainerCannotBePassive() {
        assertThatThrownBy(() -> manifests
                .inject(withOthers("Deployment", "", "web").replace("annotations: {", "annotations: {"
                        + Annotations.PREFIX + "container: web, ")))
                .hasMessageContainingAll("passive", "web, the main container");
    }

    @Test
    void aPodWithOtherActiveContainersGetsNoStandbyAndDoesNotKeepItsOldPod() {
        String injected = manifests.inject(withOthers("Deployment", "replicas: 2,", "logs,proxy") + SERVICE);
        assertThat(objects(injected)).map(ManifestObject::kind).containsExactly("ServiceAccount", "Role", "RoleBinding",
                "Role", "RoleBinding", "Deployment", "Service");
        assertThat(injected).contains("replicas: 1", "maxSurge: 0").endsWith(SERVICE);
        assertThat(manifests.warnings).hasSize(2).last().asString().contains("volume data is a hostPath");
        assertThat(manifests.warnings).first().asString().contains("no standby", "migrate, cron",
                Annotations.PREFIX + "passive");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void standbysAreASecondDeploymentSoThatNoUnguardedTemplateIsEverScaledUp(String kind) {
        String injected = manifests.inject(withOthers(kind, "replicas: 2,", "logs,migrate,proxy,cron") + SERVICE);
        ManifestObject primary = find(injected, "web");
        ManifestObject standbys = find(injected, "web-standby");

        assertThat(primary.text("/spec/replicas")).isEqualTo("1");
        assertThat(standbys.kind() + standbys.text("/spec/replicas")).isEqualTo("Deployment1");
        assertThat(standbys.podSpec()).isEqualTo(primary.podSpec());
        assertThat(standbys.podLabels()).containsAllEntriesOf(primary.podLabels()).containsKey(StandbyObject.LABEL);
        assertThat(standbys.texts("/spec/template/metadata/annotations")).containsKey(StandbyObject.REVISION)
                .isEqualTo(primary.texts("/spec/template/metadata/annotations"));
        assertThat(standbys.text("/spec/strategy/rollingUpdate/maxUnavailable")).isEqualTo("0");
        assertThat(injected).doesNotContain("GUARD_SCALES", "deployments/scale");
        assertThat(manifests.inject(injected)).isEqualTo(injected);

        String plain = manifests.uninject(injected);
        assertThat(find(plain, "web-standby").replicas()).isZero();
        manifests.only = Set.of("web");
        assertThat(objects(manifests.inject(plain))).map(ManifestObject::name).doesNotContain("web-standby-standby");
    }

    @Test
    void theRevisionFollowsTheTemplate() {
        String plain = workload("Deployment", "web", "replicas: 2,", "");
        assertThat(revision(plain)).isEqualTo(revision(plain.replace("replicas: 2,", "replicas: 2, paused: true,")))
                .isNotEqualTo(revision(plain.replace("web:1", "web:2")));
    }

    @ParameterizedTest
    @CsvSource({"None, false", "10.0.0.9, true"})
    void aStatefulSetWhosePodHasADnsNameGetsNoStandby(String clusterIp, boolean standby) {
        String injected = manifests.inject(workload("StatefulSet", "web", "replicas: 2, serviceName: web,", "")
                + SERVICE.replace("selector:", "clusterIP: " + clusterIp + ", selector:"));
        assertThat(injected.contains("web-standby")).isEqualTo(standby);
        assertThat(String.join("", manifests.warnings).contains("no standby: clients may know its pod as web-0.web"))
                .isEqualTo(!standby);
    }

    @Test
    void replicasThatAreKeptStayStandbysUnderTheirOwnNames() {
        manifests.keepReplicas = true;
        assertThat(manifests.inject(workload("StatefulSet", "web", "replicas: 2, serviceName: peers,", "") + SERVICE))
                .contains("replicas: 2", "GUARD_LABELS_HOLDER", StandbyObject.REVISION, "statefulsets")
                .doesNotContain("web-standby", "deployments/scale");
        assertThat(manifests.warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            envFrom: [{secretRef: {name: login}}]                                    | true
            env: [{name: A, valueFrom: {configMapKeyRef: {name: settings, key: a}}}] | true
            env: [{name: A, value: b}]                                               | false
            """)
    void aStandbyRestartsBeforeItTakesOverIfItsVariablesMayBeOutdated(String fields, boolean restarts) {
        assertThat(manifests.inject(workload("Deployment", "web", "replicas: 2,", fields))
                .contains("GUARD_RESTARTS_STANDBY")).isEqualTo(restarts);
    }

    @Test
    void manyReplicasAreNotReducedToOneUnlessTheyAreSelected() {
        String chart = workload("Deployment", "scheduler", "", "") + workload("Deployment", "web", "replicas: 20,", "")
                + workload("StatefulSet", "quorum", "replicas: 3,", "");
        assertThatThrownBy(() -> manifests.inject(chart)).hasMessageContainingAll("Deployment web has 20 replicas",
                "StatefulSet quorum has 3 replicas", "--only");
        assertThatThrownBy(() -> manifests.uninject(chart)).hasMessageContainingAll("Deployment web", "--only");
        manifests.only = Set.of("web");
        assertThatThrownBy(() -> manifests.inject(chart)).hasMessageContainingAll("spec.replicas", "`20`", "at most 9");

        manifests.only = Set.of("scheduler");
        String injected = manifests.inject(chart);
        assertThat(guarded(injected)).containsExactly("scheduler");
        manifests.only = Set.of("web");
        assertThat(manifests.uninject(injected)).isEqualTo(injected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            podSelector: {}, policyTypes: [Egress]                                                  | true
            podSelector: {matchLabels: {app: web}}, egress: [{ports: [{port: 53, protocol: UDP}]}]  | true
            podSelector: {}, egress: [{to: [{podSelector: {}}]}]                                    | true
            podSelector: {}, egress: [{ports: [{port: 6443}]}]                                      | false
            podSelector: {}, egress: [{}]                                                           | false
            podSelector: {}, policyTypes: [Ingress]                                                 | false
            podSelector: {matchExpressions: [{key: app, operator: In, values: [db]}]}, policyTypes: [Egress] | false
            """)
    void aNetworkPolicyThatWouldBlockTheAgentIsNamed(String spec, boolean named) {
        manifests.inject(workload("StatefulSet", "web", "", "")
                + "---\n{kind: NetworkPolicy, metadata: {name: strict}, spec: {" + spec + "}}");
        assertThat(String.join("", manifests.warnings)
                .contains("NetworkPolicy strict would keep the guard's agent from the API")).isEqualTo(named);
    }

    @Test
    void theAddedContainersHaveASeccompProfileOnlyIfTheMainOneHasItsOwn() {
        assertThat(manifests.inject(workload("Deployment", "web", "", ""))).doesNotContain("seccomp");
        assertThat(find(manifests.inject(
                workload("Deployment", "web", "", "securityContext: {seccompProfile: {type: RuntimeDefault}}")), "web")
                .podSpec().getInitContainers())
                .allMatch(container -> container.getSecurityContext().getSeccompProfile() != null);
    }

    @Test
    void theAdoptionJobHasItsOwnSelectorSoThatItCanBeReplaced() {
        ManifestObject job = objects(manifests.inject(workload("Deployment", "web", "", ""))).stream()
                .filter(object -> object.is("Job")).findFirst().orElseThrow();
        assertThat(job.text("/spec/manualSelector")).isEqualTo("true");
        assertThat(job.podLabels()).containsAllEntriesOf(job.texts("/spec/selector/matchLabels"))
                .containsValue(job.name());
    }

    private String revision(String plain) {
        return find(manifests.inject(plain), "web").texts("/spec/template/metadata/annotations")
                .getOrDefault(StandbyObject.REVISION, "");
    }

    private static String withOthers(String kind, String spec, String passive) {
        return workload(kind, "web", spec, "")
                .replace("containers: [",
                        "volumes: [{name: data, hostPath: {path: /data}}], " + OTHERS.replace('\n', ' '))
                .replace("{labels:", "{annotations: {" + Annotations.PREFIX + "passive: '" + passive + "'}, labels:");
    }

    private static PodContainers coverage(ManifestObject object) {
        return PodContainers.of(
                new ObjectMetaBuilder().withAnnotations(object.texts("/spec/template/metadata/annotations")).build(),
                object.podSpec());
    }

    private static ManifestObject find(String text, String name) {
        return objects(text).stream().filter(object -> object.isWorkload() && object.name().equals(name)).findFirst()
                .orElseThrow();
    }
}
