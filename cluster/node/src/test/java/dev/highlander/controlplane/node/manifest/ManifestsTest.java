package dev.highlander.controlplane.node.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestsTest {
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata:
              name: web
            spec:
              containers:
              - name: main
                image: none
            """;

    @TempDir
    Path folder;

    @Test
    void eachFileIsAPodOfThisNodeAndAChangedOneIsAnother() throws Exception {
        Manifests manifests = new Manifests(folder, "Node-A");
        Files.writeString(folder.resolve("web.yaml"), POD);
        Files.writeString(folder.resolve(".web.yaml.swp"), POD);
        Files.writeString(folder.resolve("note.txt"), "not a pod");
        Files.writeString(folder.resolve("service.yaml"), "{apiVersion: v1, kind: Service, metadata: {name: s}}");

        Pod pod = manifests.read().values().iterator().next();

        assertThat(manifests.read()).hasSize(1);
        assertThat(pod.getMetadata().getName()).isEqualTo("web-node-a");
        assertThat(pod.getMetadata().getNamespace()).isEqualTo("default");
        assertThat(pod.getSpec().getNodeName()).isEqualTo("Node-A");
        Files.writeString(folder.resolve("web.yaml"), POD + "    command: [sh]\n");
        assertThat(manifests.read()).hasSize(1).doesNotContainKey(pod.getMetadata().getUid());
        assertThat(new Manifests(folder.resolve("missing"), "a").read()).isEmpty();
    }

    @Test
    void theMirrorLeadsBackToItsPod() throws Exception {
        Files.writeString(folder.resolve("web.yaml"), POD);
        Pod pod = new Manifests(folder, "a").read().values().iterator().next();
        Pod mirror = StaticPod.mirror(pod,
                new NodeBuilder().withNewMetadata().withName("a").withUid("node-uid").endMetadata().build());

        assertThat(mirror.getMetadata().getUid()).isNull();
        assertThat(mirror.getMetadata().getOwnerReferences()).singleElement()
                .satisfies(owner -> assertThat(owner.getUid()).isEqualTo("node-uid"));
        assertThat(StaticPod.mirrored(mirror)).contains(pod.getMetadata().getUid());
        assertThat(StaticPod.behind(mirror).getMetadata().getUid()).isEqualTo(pod.getMetadata().getUid());
        assertThat(StaticPod.mirrored(pod)).isEmpty();
    }
}
