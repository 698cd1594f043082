package dev.highlander.workloads.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.pipeline.status.GuardCoverage;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the label's webhooks admit, and what they make of it. */
@Tag("integration")
class LabelledWorkloadsTest extends LabelFixture {
    LabelledWorkloadsTest() throws InterruptedException {}

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void aPinnedImageHasOneDigestInAllContainersAndRevisions(String kind) throws IOException {
        ObjectNode info = with(pinnedOwner(kind, "db"), "/spec/template/spec/initContainers",
                List.of(Map.of("name", "migrate", "image", "docker.io/library/db:1", "command", List.of("migrate"))));
        ObjectNode debug = with(info.deepCopy(), "/spec/template/metadata/annotations/level", "debug");
        create(info);
        Pod first = awaitPod("db", pod -> true);
        digest = "sha256:b";
        review(JSON.valueToTree(cluster.client.resource(debug.toString()).dryRun().serverSideApply()), false);
        assertThat(main(guard(first)).getImage()).as("before the owner has that template").isEqualTo("db:1@sha256:a");

        apply(debug);
        Pod second = awaitPod("db", pod -> pod.getMetadata().getAnnotations().containsKey("level"));
        assertThat(main(guard(second)).getImage()).isEqualTo("db:1@sha256:b");
        assertThat(main(guard(first)).getImage()).as("of the earlier revision").isEqualTo("db:1@sha256:b");
        digest = "401";
        assertThat(review(info, false).at("/status/message").asText()).contains("rejects the credentials");
        digest = "";
        assertThat(apply(info).path("warnings").toString()).contains("any pinned digest");

        lookups.clear();
        Pod third = guard(first);
        assertThat(main(third).getImage()).isEqualTo("db:1@sha256:b");
        assertThat(third.getSpec().getInitContainers().getLast().getImage()).endsWith("/db:1@sha256:b");
        assertThat(main(third).getCommand()).endsWith("--", "/start");
        assertThat(GuardedPod.lease(third)).contains("guard." + kind.toLowerCase(Locale.ROOT) + ".db");
        assertThat(guard(third)).isEqualTo(third);
        assertThat(lookups).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sha256:b", "", "401"})
    void aTagStaysATagThroughAChangeAndItsRollbackWhateverTheRegistrySays(String response) throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        create(set);
        Pod first = awaitPod("db", _ -> true);
        assertThat(main(guard(first)).getImage()).isEqualTo("db:1");

        digest = response;
        apply(with(set.deepCopy(), MAIN + "workingDir", "/data"));
        assertThat(main(guard(awaitPod("db", pod -> main(pod).getWorkingDir() != null))).getImage()).isEqualTo("db:1");
        apply(set);
        assertThat(main(guard(first)).getImage()).isEqualTo("db:1");
        assertThat(main(guard(first)).getCommand()).endsWith("--", "/start");
    }

    @Test
    void forgedAdmissionReviewsHaveABoundedCostAndBlockNoUpdate() throws IOException {
        ObjectNode set = pinnedOwner("StatefulSet", "db");
        create(set);
        review(owner("StatefulSet", "ghost"), false);
        for (int i = 0; i < 70; i++) {
            review(with(set.deepCopy(), MAIN + "image", (i % 2 == 0 ? "huge:" : "other:") + i), false);
        }
        assertThat(lookups).as("those of a minute, and the leader's").hasSize(64 + 1);
        assertThat(stored(owner("StatefulSet", "ghost"))).isEmpty();
        assertThat(stored(set).path("hints")).hasSize(4);
        assertThat(stored(set).toString()).hasSizeLessThan(4096);

        digest = "sha256:b";
        apply(with(set, MAIN + "workingDir", "/data"));
        Pod next = awaitPod("db", pod -> main(pod).getWorkingDir() != null);
        assertThat(review(JSON.valueToTree(next), false).at("/status/message").asText()).contains("not been read yet");
        lead();
        cluster.until("the leader has read it", () -> stored(set).path("hints").isEmpty());
        assertThat(main(guard(next)).getImage()).isEqualTo("db:1@sha256:b");
    }

    @Test
    void anUnguardableObjectIsRejectedWithARemedyAndNothingIsStored() throws IOException {
        assertRejected("/spec/replicas", 2, "expected 0 or 1");
        assertRejected("/spec/strategy/type", "RollingUpdate", "expected `Recreate`");
        assertRejected("/kind", "DaemonSet", "only Deployments and StatefulSets");
        assertRejected("/metadata/namespace", "kube-public", "no Highlander controller serves");
        assertRejected("/spec/template/metadata/labels/highlander.plexobject.io~1guard", "yes", "found `yes`");
        assertRejected("/spec/template/metadata/labels/highlander.plexobject.io~1controls", "default",
                "controllers cannot");
        assertRejected("/spec/template/spec/hostPID", true, "hostPID");
        assertRejected("/spec/template/spec/initContainers", List.of(Map.of("name", GuardedPod.AGENT)), "but no guard");
        assertRejected("/spec/strategy/type", "RollingUpdate", "--server-side=false");
        assertRejected(MAIN + "image", "huge", "at most 65536 are stored");
        assertRejected(MAIN + "env", Collections.nCopies(20_000, Map.of()), "JSON tokens, expected at most");
        assertRejected("/spec/template/spec/containers", Collections.nCopies(65, Map.of()), "expected at most 64");
        assertThatThrownBy(() -> admission.respond(("{\"a\": [" + "[{}],".repeat(1_600_000) + "0]}").getBytes(UTF_8)))
                .hasMessageContaining("Token count");
        assertRejected(OPTION + "standbys", "1", "use `highlander inject`");
        assertRejected(OPTION + "tenant", "other", "served by default");
        assertRejected(OPTION + "lease-duration", "1s", "found `1s`");
        assertRejected(OPTION + "lease-duraton", "5s", "lease-duration");
        assertThat(review(owner("Deployment", "web"), true).path("allowed").asBoolean()).as("a dry run").isTrue();
        digest = "";
        assertRejected(MAIN + "image", "private:1", "the registry is down. Or set its command, or the annotation");

        assertThat(cluster.all(WorkloadRecord.class)).isEmpty();
    }

    @Test
    void aNetworkPolicyThatBlocksTheAgentGetsAWarning() throws IOException {
        cluster.client.resource("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: deny, namespace: default}
                spec: {podSelector: {}, policyTypes: [Egress]}
                """).create();

        assertThat(apply(owner("StatefulSet", "db")).path("warnings").toString()).contains("NetworkPolicy deny");
    }

    @Test
    void admissionAndStatusWarnThatTheAgentSharesAMemoryLimitOfThePod() throws IOException {
        ObjectNode set = with(owner("StatefulSet", "db"), "/spec/template/spec/resources/limits/memory", "256Mi");
        String warning = "shares the pod's memory limit of 256Mi";
        assertThat(review(set, true).path("warnings").toString()).contains(warning);
        create(set);
        Pod guarded = guard(awaitPod("db", _ -> true));
        assertThat(GuardCoverage.ofInjected(List.of(guarded), Optional.empty(), "").warnings()).singleElement()
                .asString().contains(warning);

        assertThat(review(with(set, MAIN + "resources/limits/memory", "129Mi"), true).toString()).contains(warning);
        assertThat(review(with(set, MAIN + "resources/limits/memory", "128Mi"), true).toString())
                .doesNotContain(warning);
    }

    @Test
    void theChangesOfOtherWebhooksSurvive() throws IOException {
        create(owner("StatefulSet", "db"));
        Container proxy = new ContainerBuilder().withName("proxy").withImage("mesh").withCommand("proxy")
                .withRestartPolicy("Always").build();

        Pod pod = guard(new PodBuilder(awaitPod("db", _ -> true)).editSpec().withInitContainers(proxy)
                .editFirstContainer().withImage("mirror/db:1").endContainer().endSpec().build());

        assertThat(pod.getSpec().getInitContainers()).startsWith(proxy).hasSize(3);
        assertThat(main(pod).getImage()).isEqualTo("mirror/db:1");
        assertThat(main(pod).getCommand()).endsWith("/start");
    }

    @Test
    void aDeploymentExcludesItsOwnUnguardedPodsButNotThoseOfASibling() throws IOException {
        ObjectNode worker = with(owner("Deployment", "web"), "/metadata/name", "worker");
        with(worker, MAIN + "args", List.of("worker"));
        apply(with(with(worker, "/spec/selector/matchLabels/role", "worker"), "/spec/template/metadata/labels/role",
                "worker"));
        awaitPod("worker", _ -> true);
        create(owner("Deployment", "web"));

        assertThat(guard(awaitPod("web", _ -> true)).getSpec().getAffinity().getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().getFirst().getLabelSelector()
                .getMatchExpressions())
                .extracting(rule -> rule.getKey() + " " + rule.getOperator())
                .contains(InjectedMarks.INJECTED + " DoesNotExist", "role NotIn");
        assertRejected("/metadata/name", "copy", "the same labels");
    }

    @Test
    void aRunningPodIsKeptIfTheGuardWouldExceedAQuota() throws IOException {
        ObjectNode set = with(owner("StatefulSet", "db"), MAIN + "resources/requests/cpu", "1");
        store(with(set.deepCopy(), "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        awaitPod("db", pod -> new PodFacts(pod).running());
        cluster.limit("requests.cpu", 1);

        assertThat(review(set, false).at("/status/message").asText()).contains("exceeded quota");
        assertThat(review(with(set, MAIN + "resources/requests/cpu", "900m"), false).path("allowed").asBoolean())
                .isTrue();
    }

    @Test
    void aQuotaWithoutRoomForEveryAgentWarnsAndOneWithoutRoomForTheAccountRejects() throws IOException {
        ObjectNode set = with(owner("StatefulSet", "db"), MAIN + "resources/requests/cpu", "900m");
        store(with(set.deepCopy(), "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        awaitPod("db", pod -> new PodFacts(pod).running());
        cluster.limit("requests.cpu", 1);
        assertThat(review(with(set, "/spec/replicas", 2), true).toString()).doesNotContain("quota");
        assertThat(review(with(set, "/spec/replicas", 3), true).path("warnings").toString())
                .contains("agents of all 3 replicas");
        cluster.limit("count/serviceaccounts", 0);
        assertThat(review(set, true).at("/status/message").asText())
                .contains("ServiceAccount default/guard.statefulset.db");
    }

    @Test
    void aNewLeaderResolvesReportsAndCleansUpAlreadyLabelledObjects() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        store(with(set, "/spec/ordinals/start", 1));
        Pod pod = awaitPod("db-1", each -> new PodFacts(each).ready());
        assertThat(review(JSON.valueToTree(pod), false).at("/status/message").asText()).contains("not been read yet");

        lead();
        cluster.until("it is reported", () -> {
            cluster.pass(Duration.ofSeconds(5));
            return cluster.all(Event.class).stream()
                    .anyMatch(event -> event.getMessage().contains("a pod is not guarded"));
        });
        assertThat(GuardedPod.lease(guard(pod))).contains("guard.statefulset.db.1");
        Role role = cluster.client.rbac().roles().inNamespace("default").withName("guard.statefulset.db:label")
                .require();
        assertThat(role.getRules().getFirst().getResourceNames()).contains("guard.statefulset.db",
                "guard.statefulset.db.1");
        assertThat(cluster.leader().queries().injectedReports()).singleElement()
                .matches(report -> !report.status().healthy());

        digest = "";
        assertThat(review(with(set.deepCopy(), MAIN + "workingDir", "/data"), true).path("warnings").toString())
                .contains("db:1 keeps its entry point");

        store(with(set, "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        cluster.until("its rights are gone", () -> {
            cluster.pass(Duration.ofMinutes(4));
            return cluster.client.resource(role).get() == null;
        });
    }
}
