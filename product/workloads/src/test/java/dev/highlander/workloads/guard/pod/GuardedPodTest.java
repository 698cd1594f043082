package dev.highlander.workloads.guard.pod;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.ResourceAmounts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a guarded pod fits into a cluster. */
class GuardedPodTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                        |      |       | 50m 64Mi null 128Mi
            {limits: {cpu: 1, memory: 1Gi}}                           |      |       | 100m 128Mi 100m 128Mi
            {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 1000m}}   |      |       | 100m 128Mi 100m 128Mi
            {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 500m}}    |      |       | 50m 64Mi 200m 128Mi
            {limits: {cpu: 1, memory: 1Gi}}                           | 300m |       | 300m 128Mi 300m 128Mi
            {}                                                        | 20m  | 200Mi | 20m 200Mi 20m 200Mi
            """)
    void theAgentsResourcesFollowThePodsUnlessTheyAreSet(String own, String cpuLimit, String memoryRequest,
            String expected) {
        PodSpec pod = guarded("containers: [{name: main, command: [run], resources: " + own + "}]");
        GuardedPod.setResources(pod, new ResourceAmounts(Optional.empty(), Optional.ofNullable(memoryRequest),
                Optional.ofNullable(cpuLimit), Optional.empty()));
        assertThat(pod.getInitContainers()).extracting(container -> text(container.getResources()))
                .containsExactly(expected, expected);
    }

    @Test
    void theAgentStartsAfterThePodsSidecars() {
        PodSpec pod = guarded("initContainers: [{name: rules}, {name: proxy, restartPolicy: Always}, {name: migrate}],"
                + " containers: [{name: main, command: [run]}]");
        assertThat(pod.getInitContainers()).extracting(Container::getName).containsExactly("highlander-gate", "rules",
                "proxy", "highlander-guard", "migrate");
    }

    @Test
    void everyTermOfTheNodeAffinityRequiresTheArchitecture() {
        PodSpec pod = guarded("containers: [{name: main, command: [run]}], affinity: {nodeAffinity: {"
                + "requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: ["
                + "{matchExpressions: [{key: a, operator: Exists}]}, {matchExpressions: [{key: b, operator: Exists}]}]}}}");
        GuardedPod.requireArchitecture(pod, List.of("amd64"));
        assertThat(pod.getAffinity().getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()
                .getNodeSelectorTerms()).extracting(
                        term -> term.getMatchExpressions().stream().map(one -> one.getKey() + one.getValues()).toList())
                .containsExactly(List.of("a[]", "kubernetes.io/arch[amd64]"),
                        List.of("b[]", "kubernetes.io/arch[amd64]"));
    }

    @Test
    void addsGuardVolumesToUsersSafeToEvictAnnotation() {
        String name = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
        assertThat(GuardedPod.annotations(Map.of(name, "cache"))).containsEntry(name,
                "cache,highlander-tools,highlander-grant,highlander-status");
    }

    @ParameterizedTest
    @CsvSource({"false, false, true", "true, false, false", "true, true, true"})
    void thePodsAccountGetsNoTokenOfAnAgentThatMayPatchEveryPod(boolean standbys, boolean policy, boolean granted) {
        List<String> subjects = GuardRights.forManifest(settings(standbys), new PodSpec(), policy, new ObjectMeta())
                .stream().flatMap(object -> object instanceof RoleBinding binding
                        ? binding.getSubjects().stream()
                        : Stream.<Subject>empty())
                .map(Subject::getName).toList();
        assertThat(subjects.contains("default")).isEqualTo(granted);
    }

    private static PodSpec guarded(String fields) {
        PodSpec pod = new KubernetesSerialization().unmarshal("---\n{" + fields + "}", PodSpec.class);
        GuardedPod.applyTo(pod, pod.getContainers().getFirst(), settings(false), Map.of());
        return pod;
    }

    private static GuardSettings settings(boolean standbys) {
        return new GuardSettings("guard.deployment.a", Duration.ofSeconds(15), false, standbys, "", "guard",
                Optional.empty());
    }

    private static String text(ResourceRequirements resources) {
        return Stream.of(resources.getRequests(), resources.getLimits())
                .map(amounts -> amounts.get("cpu") + " " + amounts.get("memory")).collect(Collectors.joining(" "));
    }
}
