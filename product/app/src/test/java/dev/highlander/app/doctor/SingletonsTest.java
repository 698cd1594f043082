package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.HighlanderTest;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@HighlanderTest
class SingletonsTest {
    private static final String WITH_COMMAND = "containers: [{name: main, image: app, command: [serve]}]";

    @Test
    void eachSingletonGetsItsRiskAndAVerdict(KubernetesClient client) {
        create(client, "Deployment", "plain", 1, WITH_COMMAND);
        create(client, "Deployment", "scaled", 3, WITH_COMMAND);
        create(client, "Deployment", "host-pid", 1, "hostPID: true, " + WITH_COMMAND);
        create(client, "Deployment", "pinned", 1, "nodeSelector: {kubernetes.io/hostname: a}, " + WITH_COMMAND);
        create(client, "Deployment", "prepared", 1, "initContainers: [{name: prepare, image: app}], " + WITH_COMMAND);
        create(client, "StatefulSet", "store", 1, "containers: [{name: main, image: app}]");

        assertThat(rows(client, Optional.empty())).containsExactly(
                "NAMESPACE | KIND | NAME | IF ITS NODE IS LOST | CAN BE GUARDED",
                "default | Deployment | host-pid | down for about 5m50s; runs twice if the node is only cut off | no: it sets hostPID",
                "default | Deployment | pinned | down until the node is back: it names its node | yes, but it cannot leave its node",
                "default | Deployment | plain | down for about 5m50s; runs twice if the node is only cut off | yes",
                "default | Deployment | prepared | down for about 5m50s; runs twice if the node is only cut off | yes, with the entry points of its other containers from their registries",
                "default | StatefulSet | store | down until the node is back or deleted | yes, with the entry point from its registry",
                "", "Before you guard Deployment default/pinned:",
                "- its nodeSelector or node affinity allows only one node, so it cannot fail over; select several nodes");
        assertThat(rows(client, Optional.of("kube-system")))
                .containsExactly("no unguarded Deployment or StatefulSet has one replica");
    }

    @Test
    void anInitIsFoundInAnImageAndInAConfigMap(KubernetesClient client) {
        client.resource(new ConfigMapBuilder().withNewMetadata().withName("scripts").withNamespace("default")
                .endMetadata().addToData("boot", "exec runit").build()).create();
        create(client, "StatefulSet", "media", 1, "containers: [{name: main, image: s6}]");
        create(client, "StatefulSet", "private", 1, "containers: [{name: main, image: private}]");
        create(client, "StatefulSet", "scripted", 1, "volumes: [{name: w, configMap: {name: scripts}}], containers:"
                + " [{name: main, image: app, command: [sh, /w/boot], volumeMounts: [{name: w, mountPath: /w}]}]");
        assertThat(String.join("\n", rows(client, Optional.empty()))).contains(
                "default/media:\n- container main starts /init", "default/scripted:\n- container main starts runit",
                "Not checked: cannot read image private: access denied");
    }

    private static ImageConfig image(String name, Optional<String> architecture) throws IOException {
        if (name.equals("private")) {
            throw new IOException("access denied");
        }
        return new ImageConfig("sha256:1", List.of(name.equals("s6") ? "/init" : "/serve"), List.of(), "");
    }

    private static void create(KubernetesClient client, String kind, String name, int replicas, String pod) {
        client.resource("""
                apiVersion: apps/v1
                kind: %1$s
                metadata: {name: %2$s, namespace: default}
                spec:
                  replicas: %3$s
                  selector: {matchLabels: {app: %2$s}}
                  template: {metadata: {labels: {app: %2$s}}, spec: {%4$s}}
                """.formatted(kind, name, replicas, pod)).create();
    }

    private static List<String> rows(KubernetesClient client, Optional<String> namespace) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        Singletons.read(client, namespace, new ImageEntrypoints(Optional.of(SingletonsTest::image)), writer)
                .print(writer);
        return output.toString().lines().map(line -> line.strip().replaceAll(" {2,}", " | ")).toList();
    }
}
