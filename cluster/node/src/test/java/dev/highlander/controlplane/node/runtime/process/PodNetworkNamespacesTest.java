package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.PodNetwork;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real processes in network namespaces; skipped if the host does not allow them. */
@Timeout(120)
@Tag("long")
class PodNetworkNamespacesTest {
    /** Room for 13 pods; set aside for tests by RFC 2544. */
    private static final AddressRange RANGE = AddressRange.parse("198.19.72.0/28");
    private static final String WHICH_NETWORK = "readlink /proc/self/ns/net";

    private final Path directory;
    private final List<PodUid> pods = new ArrayList<>();
    private ProcessRuntime runtime;

    PodNetworkNamespacesTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.runtime = ProcessRuntime.open(directory, InstantSource.system(), RANGE);
    }

    @BeforeAll
    static void theMachineAllowsIt() throws Exception {
        assumeTrue(sh("unshare -n ip link add type veth && busybox true && echo yes").equals("yes"),
                "needs root, ip and busybox");
        ProcessRuntime.check(RANGE);
    }

    @AfterEach
    void closeAndAssertNoNetworkRemains() throws Exception {
        for (PodUid pod : pods) {
            runtime.remove(pod);
            assertThat(NetworkNamespace.of(pod).file()).doesNotExist();
        }
        runtime.close();
        assertThat(sh("ip route; iptables-save")).doesNotContain("198.19.72.")
                .doesNotContain(pods.stream().map(PodUid::value).toList());
    }

    @Test
    void twoPodsListenOnOnePortAndReachEachOther() throws Exception {
        Attempt one = serve(pod(false), "8080", "one");
        Attempt two = serve(pod(false), "8080", "two");

        assertThat(inside(one, fetch("127.0.0.1"))).isEqualTo("one");
        assertThat(inside(two, fetch("127.0.0.1"))).isEqualTo("two");
        assertThat(inside(one, fetch(address(two)))).isEqualTo("two");
        assertThat(sh(fetch(address(one)))).isEqualTo("one");
    }

    @Test
    void loopbackIsForTheContainersOfThePodAndForPortForwarding() throws Exception {
        Attempt server = serve(pod(false), "127.0.0.1:8080", "private");

        assertThat(inside(idle(server.pod(), "sidecar"), fetch("127.0.0.1"))).isEqualTo("private");
        assertThat(inside(idle(pod(false), "stranger"), fetch("127.0.0.1"))).contains("refused");
        assertThat(sh(fetch(address(server)))).contains("refused");
        try (Socket forwarded = runtime.connect(server.pod(), 8080)) {
            forwarded.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(forwarded.getInputStream().readAllBytes()).asString(StandardCharsets.US_ASCII)
                    .contains("private");
        }
    }

    @Test
    void hostNetworkPodSharesTheHostsNamespace() throws Exception {
        Attempt main = idle(pod(true), "main");

        assertThat(runtime.address(main.pod())).isEmpty();
        assertThat(inside(main, WHICH_NETWORK)).isEqualTo(sh(WHICH_NETWORK));
    }

    @Test
    void runningPodKeepsItsNetworkWhenAgentOptionsChange() throws Exception {
        Attempt apart = serve(pod(false), "8080", "kept");
        String address = address(apart);
        PodUid unused = pod(false);

        runtime.close();
        assertThat(NetworkNamespace.of(unused).file()).doesNotExist();
        runtime = ProcessRuntime.open(directory, InstantSource.system());
        assertThat(address(apart)).isEqualTo(address);
        assertThat(inside(idle(apart.pod(), "later"), fetch("127.0.0.1"))).isEqualTo("kept");
        PodUid sharing = idle(pod(false), "main").pod();

        runtime.close();
        runtime = ProcessRuntime.open(directory, InstantSource.system(), RANGE);
        runtime.openNetwork(sharing, network(false));
        assertThat(runtime.address(sharing)).isEmpty();
    }

    @Test
    void recreatesIncompleteOrMissingNetworkNamespace() throws Exception {
        PodUid halfMade = pod(true);
        sh("ip netns add " + NetworkNamespace.of(halfMade).name());
        PodUid rebooted = pod(false);
        NetworkNamespace.of(rebooted).delete();

        for (PodUid pod : List.of(halfMade, rebooted)) {
            assertThat(runtime.address(pod)).isEmpty();
            runtime.openNetwork(pod, network(false));
            assertThat(sh(fetch(address(serve(pod, "8080", "whole"))))).isEqualTo("whole");
        }
    }

    @Test
    void noAddressIsGivenTwiceAndOneThatComesBackIsGivenAgain() throws Exception {
        List<String> given = new ArrayList<>();
        for (int i = 0; i < 13; i++) {
            given.add(runtime.address(pod(false)).orElseThrow());
        }
        assertThat(given).doesNotHaveDuplicates().allMatch(RANGE::contains);
        assertThatThrownBy(() -> pod(false)).hasMessage("all 13 addresses for pods in 198.19.72.0/28 are taken");

        runtime.remove(pods.getFirst());
        runtime.openNetwork(pods.getLast(), network(false));
        assertThat(runtime.address(pods.getLast())).contains(given.getFirst());
    }

    private PodUid pod(boolean ofMachine) throws Exception {
        PodUid pod = new PodUid(UUID.randomUUID().toString());
        pods.add(pod);
        runtime.open(new PodRecord(pod, "default", "web", 0, Duration.ofSeconds(1), Instant.now()));
        runtime.openNetwork(pod, network(ofMachine));
        return pod;
    }

    private static PodNetwork network(boolean ofMachine) {
        return new PodNetwork("web", ofMachine, List.of(), List.of(), List.of());
    }

    private Attempt serve(PodUid pod, String place, String page) throws Exception {
        Attempt server = start(pod, "server", "echo " + page + " > index.html; exec busybox httpd -f -p " + place);
        await().until(() -> inside(server, fetch("127.0.0.1")), page::equals);
        return server;
    }

    private Attempt idle(PodUid pod, String container) throws Exception {
        return start(pod, container, "exec sleep 727");
    }

    private Attempt start(PodUid pod, String container, String script) throws Exception {
        Attempt attempt = new Attempt(pod, container, 0);
        runtime.start(new LaunchBuilder(attempt, List.of("sh", "-c", script)).build());
        return attempt;
    }

    private String address(Attempt attempt) {
        return runtime.address(attempt.pod()).orElseThrow();
    }

    private static String fetch(String address) {
        return "busybox wget -Y off -qO- http://" + address + ":8080/ 2>&1";
    }

    private String inside(Attempt attempt, String script) throws Exception {
        try (Execution command = runtime.exec(attempt, List.of("sh", "-c", script), false)) {
            return new String(command.output().readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }

    private static String sh(String script) throws Exception {
        return Machine.run(List.of("sh", "-c", script)).output().strip();
    }
}
