package dev.highlander.server.up;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills each component's process in turn while a client keeps writing. */
@Timeout(1200)
@Tag("long")
class ClusterProcessesTest {
    private static final int REPLICAS = 3;
    private static final long BETWEEN_WRITES_MILLIS = 100;

    @TempDir
    Path folder;

    /** A component's latest PID, parsed from the output. */
    private static long pid(ChildUp up, String part) {
        Matcher newest = Pattern.compile(part + " +(?:is )?process (\\d+)").matcher(up.said());
        long pid = 0;
        while (newest.find()) {
            pid = Long.parseLong(newest.group(1));
        }
        assertThat(pid).as("%s in %s", part, up.said()).isPositive();
        return pid;
    }

    private static void kill(ChildUp up, String part) {
        long pid = pid(up, part);
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        awaitLong().until(() -> pid(up, part) != pid);
    }

    private static String acting(ChildUp up, String lease) {
        Matcher newest = Pattern.compile("(\\S+) acts as " + lease + " with epoch").matcher(up.said());
        String holder = "";
        while (newest.find()) {
            holder = newest.group(1);
        }
        return holder;
    }

    /** Writes continuously, retries failed writes, and records the acknowledged ones. */
    private final class Writer implements Runnable {
        private final KubernetesClient client;
        private final Path effects = folder.resolve("effects");
        private final AtomicBoolean enough = new AtomicBoolean();
        private final List<String> acknowledged = new ArrayList<>();

        Writer(KubernetesClient client) {
            this.client = client;
        }

        @Override
        public void run() {
            for (int i = 0; !enough.get(); i++) {
                create(new ConfigMapBuilder().withNewMetadata().withName("map-" + i).withNamespace("default")
                        .endMetadata().build());
                if (i % 5 == 0) {
                    // A second run of the pod would write a second line.
                    create(new PodBuilder().withNewMetadata().withName("once-" + i).withNamespace("default")
                            .endMetadata().withNewSpec().withRestartPolicy("Never").addNewContainer().withName("main")
                            .withImage("none").withCommand("sh", "-c", "echo once-" + i + " >> " + effects)
                            .endContainer().endSpec().build());
                }
                acknowledged.add("map-" + i);
                pause();
            }
        }

        private void create(HasMetadata object) {
            while (true) {
                try {
                    client.resource(object).create();
                    return;
                } catch (KubernetesClientException e) {
                    if (e.getCode() == 409) {
                        return; // an earlier, unacknowledged attempt succeeded
                    }
                    pause();
                }
            }
        }

        private void pause() {
            try {
                boolean _ = new CountDownLatch(1).await(BETWEEN_WRITES_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                enough.set(true);
            }
        }
    }

    @Test
    void killingAnyPartLosesNoObjectAndDoublesNoPod() throws Exception {
        Sleeper sleeper = new Sleeper();
        Path config = Files.writeString(folder.resolve("config.yaml"), "storageType: memory\n");
        try (ChildUp up = ChildUp.start(folder.resolve("output"), Map.of(), List.of(), "--nodes", "1", "--controllers",
                "1", "--config", config.toString(), "--data-dir", folder.resolve("data").toString()).awaitAnnounced();
                KubernetesClient client = up.client()) {
            assertThat(client.raw("/apis/highlander.plexobject.io/v1/workloadprocesses"))
                    .as("the CRDs are served as soon as the banner is printed").isNotNull();
            awaitLong().until(() -> client.nodes().list().getItems().size() == 1);
            client.resource(new ReplicaSetBuilder().withNewMetadata().withName("steady").withNamespace("default")
                    .endMetadata().withNewSpec().withReplicas(REPLICAS).withNewSelector().addToMatchLabels("app", "s")
                    .endSelector().withNewTemplate().withNewMetadata().addToLabels("app", "s").endMetadata()
                    .withNewSpec().withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main")
                    .withImage("none").withCommand("sleep", sleeper.seconds()).endContainer()
                    .endSpec().endTemplate().endSpec().build()).create();
            awaitLong().until(() -> sleeper.processes().size() == REPLICAS);
            List<Long> pids = sleeper.processes().stream().map(ProcessHandle::pid).sorted().toList();

            Writer writer = new Writer(client);
            Thread writing = Thread.ofVirtual().start(writer);
            for (String part : List.of("apiserver", "node-1", acting(up, "kube-scheduler"),
                    acting(up, "kube-controller-manager"))) {
                kill(up, part);
            }
            writer.enough.set(true);
            writing.join();

            client.apps().replicaSets().inNamespace("default").withName("steady").scale(REPLICAS + 2);
            awaitLong().until(() -> sleeper.processes().size() == REPLICAS + 2);
            assertThat(sleeper.processes()).extracting(ProcessHandle::pid).containsAll(pids);
            assertThat(client.configMaps().inNamespace("default").list().getItems())
                    .extracting(map -> map.getMetadata().getName()).containsAll(writer.acknowledged);
            List<Pod> once = client.pods().inNamespace("default").list().getItems().stream()
                    .filter(pod -> pod.getMetadata().getName().startsWith("once-")).toList();
            awaitLong().until(() -> once.stream().allMatch(pod -> client.resource(pod).get().getStatus().getPhase()
                    .equals("Succeeded")));
            List<String> effects = Files.readAllLines(writer.effects);
            assertThat(effects).hasSize(once.size());
            assertThat(new HashSet<>(effects)).hasSize(once.size());

            up.terminate();
            assertThat(up.said()).endsWith("stopped\n");
        }
        assertThat(sleeper.processes()).isEmpty();
    }

    @Test
    void podsOfBothNodesReachTheApiServerAndTheirLogsAreServed() throws Exception {
        Path config = Files.writeString(folder.resolve("config.yaml"), "storageType: memory\n");
        try (ChildUp up = ChildUp
                .start(folder.resolve("output"), Map.of(), List.of(), "--nodes", "2", "--config", config.toString(),
                        "--data-dir", folder.resolve("data").toString())
                .awaitAnnounced(); KubernetesClient client = up.client()) {
            awaitLong().until(() -> client.endpoints().inNamespace("default").withName("kubernetes").get() != null);
            for (String node : List.of("node-1", "node-2")) {
                client.resource(new PodBuilder().withNewMetadata().withName(node).withNamespace("default").endMetadata()
                        .withNewSpec().withNodeName(node).withRestartPolicy("OnFailure").addNewContainer()
                        .withName("main").withImage("none").withCommand("bash", "-c",
                                ": </dev/tcp/$KUBERNETES_SERVICE_HOST/$KUBERNETES_SERVICE_PORT && echo connected")
                        .endContainer().endSpec().build()).create();
                var pod = client.pods().inNamespace("default").withName(node);
                awaitLong().until(() -> "Succeeded".equals(pod.require().getStatus().getPhase()));
                assertThat(pod.getLog()).isEqualTo("connected\n");
            }
            up.terminate();
        }
    }
}
