package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.object;
import static dev.highlander.workloads.injected.manifest.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    /** A short toleration would evict a holder that renews, whether a successor can run or not. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | volumes: [{name: data, emptyDir: {}}]
            0 | volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            0 | nodeSelector: {kubernetes.io/hostname: a}
            1 | tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 15}]
            """)
    void aPodHasOnlyItsOwnTolerations(int expected, String pod) {
        String plain = workload("StatefulSet", "db", "", "").replace("containers:", pod + ", containers:");
        assertThat(object(new Manifests().inject(plain), "StatefulSet").at("/spec/template/spec/tolerations").size())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | strategy: {type: Recreate}, | persistentVolumeClaim: {claimName: data}
            true  | strategy: {type: Recreate}, | nfs: {server: s, path: /}
            false | strategy: {type: Recreate}, | persistentVolumeClaim: {claimName: data, readOnly: true}
            false | strategy: {type: Recreate}, | emptyDir: {}
            false | replicas: 2,                | nfs: {server: s, path: /}
            false | replicas: 1,                | nfs: {server: s, path: /}
            """)
    void aDeploymentsOnlyPodWaitsForItsPredecessorIfBothWriteAVolume(boolean waits, String spec, String volume) {
        String injected = new Manifests().inject(withVolume(workload("Deployment", "db", spec, ""), volume));
        Pod pod = podOf(object(injected, "Deployment").at("/spec/template"));
        assertThat(excludes(pod, pod)).isEqualTo(waits);
    }

    @Test
    void thePodOfACronJobWaitsOnlyForThoseOfThatCronJob() {
        String cron = withVolume(
                """
                        ---
                        {apiVersion: batch/v1, kind: CronJob, metadata: {name: %s}, spec: {schedule: '@daily', concurrencyPolicy: Forbid,
                          jobTemplate: {spec: {template: {spec: {containers: [{name: main, image: app, command: [run]}]}}}}}}
                        """,
                "nfs: {server: s, path: /}");
        List<Pod> pods = Stream.of("backup", "report").map(name -> podOf(
                object(new Manifests().inject(cron.formatted(name)), "CronJob").at("/spec/jobTemplate/spec/template")))
                .toList();

        assertThat(excludes(pods.getFirst(), pods.getFirst())).isTrue();
        assertThat(excludes(pods.getFirst(), pods.getLast())).isFalse();
    }

    /** Otherwise the update to a strategy that keeps the old pod would never end. */
    @Test
    void aPodThatIsMeantToStartBesideTheOldOneIsNotKeptOut() {
        List<Pod> pods = Stream.of("strategy: {type: Recreate},", "")
                .map(spec -> withVolume(workload("Deployment", "db", spec, ""), "nfs: {server: s, path: /}"))
                .map(plain -> podOf(object(new Manifests().inject(plain), "Deployment").at("/spec/template"))).toList();

        assertThat(excludes(pods.getFirst(), pods.getLast())).isFalse();
        assertThat(excludes(pods.getLast(), pods.getFirst())).isFalse();
    }

    @Test
    void aLabelledDeploymentsPodWaitsForItsPredecessor() {
        ManifestObject owner = Manifests.objects(withVolume(workload("Deployment", "db", "", "command: [serve]"),
                "persistentVolumeClaim: {claimName: data}")).getFirst();
        Pod pod = podOf(owner.tree().at("/spec/template"));

        List<String> _ = new LabelInjector(owner).guard(pod, "agent", List.of(), Map.of(), List.of());

        assertThat(excludes(pod, pod)).isTrue();
    }

    private static String withVolume(String workload, String source) {
        return workload.replace("containers:", "volumes: [{name: data, " + source + "}], containers:");
    }

    private static Pod podOf(JsonNode template) {
        return ManifestObject.JSON.convertValue(template, Pod.class);
    }

    /** Whether the scheduler keeps the other pod off every node while the first exists. */
    private static boolean excludes(Pod pod, Pod other) {
        return pod.getSpec().getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()
                .stream().anyMatch(term -> term.getTopologyKey().equals("kubernetes.io/os")
                        && LabelQuery.of(term.getLabelSelector()).matches(other.getMetadata().getLabels()));
    }
}
