package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.server.up.EmbeddedClusterParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNameTest {
    @TempDir
    Path home;
    @AutoClose
    private final Store store = MemoryStore.open(StoreOptions.defaults());

    @Test
    void aDirectoryKeepsItsFirstName() throws IOException {
        assertThat(naming().inOwnStore("first")).isEqualTo("first");
        assertThat(naming().inOwnStore("second")).isEqualTo("first");
        assertThat(NodeName.last(home, "second")).isEqualTo("first");
    }

    @Test
    void aRestoredStoreBringsItsNameButNotThatOfASeparateNode() throws IOException {
        assertThat(naming().inOwnStore("new")).isEqualTo("new");
        node("agent", 10250);
        pod("agent", "Running");
        assertThat(naming().inOwnStore("new")).isEqualTo("new");
        node("old", 0);
        assertThat(naming().inOwnStore("new")).isEqualTo("old");
    }

    @Test
    void amongFormerNamesRunningProgramsWinOverVolumesAndThoseOverWaitingPods() throws IOException {
        List.of("host", "waiting", "storing", "running").forEach(name -> node(name, 0));
        Files.createDirectories(pod("host", "Succeeded"));
        pod("waiting", "Running");
        assertThat(naming().inOwnStore("host")).isEqualTo("waiting");
        Files.createDirectories(volume("storing"));
        assertThat(naming().inOwnStore("host")).isEqualTo("storing");
        Files.createDirectories(pod("running", "Running"));
        assertThat(naming().inOwnStore("host")).isEqualTo("running");
    }

    @Test
    void inASharedStoreAnotherMachinesNameIsNotTaken() throws IOException {
        node("host", 0);
        pod("host", "Running");
        volume("host");
        assertThat(naming().inSharedStore("host", () -> false)).startsWith("host-")
                .isEqualTo(naming().inSharedStore("renamed", () -> false));
    }

    @Test
    void aMigratedDirectoryKeepsItsName() throws IOException {
        node("first", 0);
        Files.createDirectories(volume("first"));
        assertThat(naming().inSharedStore("second", () -> false)).isEqualTo("first");
    }

    @Test
    void aMigratedServerWithOnlyFinishedPodsKeepsItsName() throws IOException {
        node("first", 0);
        pod("first", "Succeeded");

        naming().migrateToSharedStore("second");

        assertThat(naming().inSharedStore("second", () -> true)).isEqualTo("first");
    }

    @Test
    void aServerWithAnAddressKeepsItsNameWhenItMigratesBackToItsOwnStore() throws IOException {
        assertThat(naming().inSharedStore("two", () -> true)).isEqualTo("two");
        node("one", 10250, ServerReports.API_PORT_LABEL);
        node("two", 10250, ServerReports.API_PORT_LABEL);

        assertThat(naming().inOwnStore("renamed")).isEqualTo("two");
    }

    private NodeName naming() {
        return new NodeName(home, store.latest());
    }

    private void node(String name, int port, String... labels) {
        ObjectNode node = Json.object();
        node.withObject("/status/nodeInfo").put("kubeletVersion", EmbeddedClusterParts.NODE_VERSION);
        node.withObject("/status/daemonEndpoints/kubeletEndpoint").put("Port", port);
        for (String label : labels) {
            node.withObject("/metadata/labels").put(label, "");
        }
        create("nodes", name, node);
    }

    /** Returns the directory that it has if it is local. */
    private Path pod(String node, String phase) {
        ObjectNode pod = Json.object();
        pod.putObject("spec").put("nodeName", node);
        pod.putObject("status").put("phase", phase);
        create("pods", node, pod);
        return home.resolve("node/pods/" + node);
    }

    private Path volume(String node) {
        ObjectNode volume = Json.object();
        volume.withArray("/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values").add(node);
        create("persistentvolumes", node, volume);
        return home.resolve("volumes/" + node);
    }

    private void create(String collection, String name, ObjectNode object) {
        object.withObject("/metadata").put("name", name).put("uid", name);
        SplitObject split = SplitObject.encode(object);
        store.commit(Change.create(new Key(collection, "", name),
                new Document(split.head(), split.tail(), new Index("", Map.of(), List.of(), Map.of())))).join();
    }
}
