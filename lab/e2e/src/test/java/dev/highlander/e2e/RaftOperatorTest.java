package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** examples/raft-operator with its own manifests. Its classes run on the Java runtime and the libraries of the product image. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
@Tag(EndToEnd.NODES)
class RaftOperatorTest {
    private static final String EXAMPLE = "examples/raft-operator/";
    private static final String NAMESPACE = "webapps";

    private final Cluster cluster;

    RaftOperatorTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void reconcilesThroughFailoverScalingAndRestart() throws IOException {
        cluster.reset();
        install();
        step("three replicas form a group", () -> {
            awaitVoters(3);
            kubectl("apply -f " + EXAMPLE + "webapp.yaml");
            resizeWebApp(1);
            await("the Service responds").until(() -> get("services/hello:80/proxy/").equals("hello\n"));
        });
        step("the leader is killed", this::killLeader);
        step("the successor repairs and resizes", () -> {
            kubectl("delete service hello");
            await("the Service is back").until(() -> get("services/hello:80/proxy/").equals("hello\n"));
            resizeWebApp(2);
        });
        step("scaled to five", () -> scale(5));
        step("the leader of five is killed", this::killLeader);
        step("scaled to three", () -> scale(3));
        step("all pods are recreated on their logs", () -> {
            long before = epoch();
            kubectl("delete pods -l app=webapp-operator");
            awaitEpochAbove(before);
            awaitVoters(3);
            assertThat(kubectl("logs -l app=webapp-operator --tail=-1")).doesNotContain("leader-task-refused");
        });
        step("an object with a higher epoch deposes the leader", () -> {
            kubectl("annotate service hello example.com/epoch=1000 --overwrite");
            awaitEpochAbove(1000);
            assertThat(kubectl("logs -l app=webapp-operator --tail=-1")).contains("leader-task-refused");
            resizeWebApp(1);
        });

        kubectl("delete webapp hello");
        await("its objects are deleted")
                .until(() -> kubectl("get deployments,services -l example.com/webapp -o name").isEmpty());
    }

    private void install() throws IOException {
        Path classes = cluster.newDirectory("operator-");
        String sources = EXAMPLE + "src/main/java";
        Command.run("", List.of(System.getProperty("java.home") + "/bin/javac", "-proc:none", "-d", classes.toString(),
                "-cp", "product/app/target/highlander/lib/*", "-sourcepath", sources,
                sources + "/com/example/WebAppOperator.java")).succeeded();
        cluster.createNamespace(NAMESPACE);
        cluster.addVolumes(5);
        RaftCertificates.createSecret(cluster, NAMESPACE, "webapp-operator-tls", "webapp-operator");
        kubectl("apply -f " + EXAMPLE + "crd.yaml");
        cluster.apply(NAMESPACE, Files.readString(Path.of(EXAMPLE, "operator.yaml"))
                .replace("image: webapp-operator:1", "image: " + Release.IMAGE
                        + "\n          command: [java, '-XX:TieredStopAtLevel=1', -cp, '/app:/opt/highlander/lib/*', com.example.WebAppOperator]")
                .replace("volumeMounts:", "volumeMounts:\n            - {name: app, mountPath: /app}")
                .replace("volumes:", "volumes:\n        - {name: app, hostPath: {path: " + classes + "}}"));
    }

    private void step(String name, Runnable step) {
        long began = System.nanoTime();
        step.run();
        System.out.printf("%s: %d ms; %s leads with epoch %d%n", name,
                Duration.ofNanos(System.nanoTime() - began).toMillis(), status("leader"), epoch());
    }

    private void killLeader() {
        long before = epoch();
        Pod leader = cluster.client().pods().inNamespace(NAMESPACE).withName(status("leader")).get();
        cluster.firstProcess(leader.getSpec().getNodeName(),
                leader.getStatus().getContainerStatuses().getFirst().getContainerID()).orElseThrow().destroyForcibly();
        awaitEpochAbove(before);
    }

    private void scale(int replicas) {
        kubectl("scale statefulset webapp-operator --replicas=" + replicas);
        awaitVoters(replicas);
        resizeWebApp(replicas);
    }

    private void resizeWebApp(int replicas) {
        kubectl("patch webapp hello --type=merge -p {\"spec\":{\"replicas\":" + replicas + "}}");
        await(replicas + " ready pods").until(() -> status("readyReplicas").equals(Integer.toString(replicas)));
    }

    private void awaitVoters(int count) {
        List<String> pods = IntStream.range(0, count).mapToObj(i -> "webapp-operator-" + i).toList();
        for (String pod : pods) {
            await(pod + " is ready").pollInterval(Duration.ofSeconds(2)).untilAsserted(
                    () -> assertThat(get("pods/" + pod + ":8081/proxy/readyz")).contains("voters=" + pods));
        }
    }

    private void awaitEpochAbove(long before) {
        await("an epoch above " + before).until(() -> epoch() > before);
        assertThat(kubectl("get deployment/hello service/hello -o jsonpath={..annotations.example\\.com/epoch}")
                .split(" ")).hasSize(2).allMatch(epoch -> Long.parseLong(epoch) > before);
    }

    private long epoch() {
        return Long.parseLong(status("epoch"));
    }

    private String status(String field) {
        return kubectl("get webapp hello -o jsonpath={.status." + field + "}");
    }

    private String get(String path) {
        return cluster.tryKubectl("get --request-timeout=5s --raw /api/v1/namespaces/" + NAMESPACE + "/" + path)
                .output();
    }

    private String kubectl(String line) {
        return cluster.kubectl(line + " -n " + NAMESPACE);
    }
}
