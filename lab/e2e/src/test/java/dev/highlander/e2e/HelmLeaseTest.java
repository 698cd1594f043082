package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The chart with its default values. */
@ExtendWith(EndToEnd.class)
@Execution(ExecutionMode.SAME_THREAD)
class HelmLeaseTest {
    @Test
    @Tag(EndToEnd.CORE)
    void allKindsRunAcrossAHandOver(Release release) {
        Workloads.assertRunAcrossHandOver(release.controllers());
        Workloads.assertCronJobRuns(release.controllers(), "first-cron");
    }

    @Test
    void anEditOfTheFileReplacesAProcessWithoutOverlap(Cluster cluster, Release release) {
        Witness witness = new Witness(cluster);
        String process = """
                processes:
                  - name: edited
                    image: busybox:1.36
                    script: {commands: [%s, "sleep %d"]}
                    template: %s
                """;
        release.setFileWorkloads(process.formatted(witness.command(), 1000, witness.template()));
        await("the first start").until(() -> witness.starts() == 1);

        release.setFileWorkloads(process.formatted(witness.command(), 2000, witness.template()));

        await("the second start").until(() -> witness.starts() == 2);
        release.controllers().awaitHealthy("edited");
        assertThat(witness.overlaps()).isZero();
        assertThat(describeFromAnotherPod(cluster, release, "edited")).contains("Timeline:", "edited-pod")
                .doesNotContain("OVERLAP");
    }

    /** The command gets no address and no token, only the rights that docs/controller/controller.md lists. */
    private static String describeFromAnotherPod(Cluster cluster, Release release, String workload) {
        String namespace = release.controllers().namespace();
        cluster.apply(namespace, """
                apiVersion: v1
                kind: ServiceAccount
                metadata: {name: cli}
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: cli}
                rules:
                  - {apiGroups: [""], resources: [pods], verbs: [list]}
                  - {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
                  - {apiGroups: [""], resources: [secrets], verbs: [get]}
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: cli}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: cli}
                subjects: [{kind: ServiceAccount, name: cli, namespace: %1$s}]
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: cli}
                spec:
                  serviceAccountName: cli
                  restartPolicy: Never
                  containers:
                    - {name: main, image: "%2$s", args: [describe, %3$s, --controller-namespace, %1$s]}
                """.formatted(namespace, Release.IMAGE, workload));
        await("the end of the command").until(() -> cluster
                .kubectl("get pod cli -n " + namespace + " -o jsonpath={.status.phase}").strip()
                .matches("Succeeded|Failed"));
        String output = cluster.kubectl("logs cli -n " + namespace);
        cluster.kubectl("delete pod cli -n " + namespace);
        return output;
    }
}
