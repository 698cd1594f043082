package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DnsFilesTest {
    private static final String MACHINE = "# made by hand\nnameserver 192.0.2.1\nsearch example.com\noptions edns0\n";

    @TempDir
    Path directory;

    @Test
    void podsAskTheClusterFirst() {
        assertThat(ResolvConf.read(MACHINE).of(pod("ClusterFirst").build(), "10.96.0.10").text()).isEqualTo("""
                search team.svc.cluster.local svc.cluster.local cluster.local example.com
                nameserver 10.96.0.10
                options ndots:5
                """);
    }

    @Test
    void otherPoliciesAndTheirSettings() {
        ResolvConf machine = ResolvConf.read(MACHINE);
        assertThat(machine.of(pod("Default").build(), "10.96.0.10")).isEqualTo(machine);
        assertThat(machine.of(pod("ClusterFirst").editSpec().withHostNetwork(true).endSpec().build(), "10.96.0.10"))
                .isEqualTo(machine);
        assertThat(machine.of(pod("None").editSpec().withNewDnsConfig().withNameservers("192.0.2.7")
                .withSearches("x.org").addNewOption().withName("ndots").withValue("2").endOption().endDnsConfig()
                .endSpec().build(), "10.96.0.10").text())
                .isEqualTo("search x.org\nnameserver 192.0.2.7\noptions ndots:2\n");
    }

    @Test
    void sourcesThatNeverReadTheFileAreLeftOut() {
        assertThat(DnsFiles.withoutDetours("passwd: files\nhosts: files mymachines resolve [!UNAVAIL=return] dns\n"))
                .isEqualTo("passwd: files\nhosts: files mymachines dns\n");
        assertThat(DnsFiles.withoutDetours("hosts:\tfiles mdns4_minimal [NOTFOUND=return] resolve\n"))
                .isEqualTo("hosts:\tfiles dns\n");
        assertThat(DnsFiles.withoutDetours("hosts: files dns\n")).isEqualTo("hosts: files dns\n");
    }

    @Test
    void writesOnlyFilesThatDifferFromTheHosts() throws Exception {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Files.writeString(etc.resolve("resolv.conf"), MACHINE);
        Files.writeString(etc.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files dns\n");
        DnsFiles files = new DnsFiles(etc);
        Path own = directory.resolve("pod");
        assertThat(files.write(pod("ClusterFirst").build(), "", own)).isEmpty();
        assertThat(files.write(pod("Default").build(), "10.96.0.10", own)).isEmpty();
        assertThat(files.write(pod("ClusterFirst").build(), "10.96.0.10", own)).extracting(Mount::target)
                .containsExactly(etc.resolve("resolv.conf").toString());
        List<Mount> aliased = files.write(pod("Default").editSpec().addNewHostAlias().withIp("192.0.2.9")
                .withHostnames("db", "db.local").endHostAlias().endSpec().build(), "", own);
        assertThat(Files.readString(aliased.getFirst().source())).startsWith("127.0.0.1 localhost\n")
                .endsWith("192.0.2.9\tdb\tdb.local\n");
    }

    @Test
    void variablesAreThoseOfAKubelet() {
        var web = new ServiceBuilder().withNewMetadata().withNamespace("team")
                .withName("my-web").endMetadata().withNewSpec().withClusterIP("10.96.3.4").addNewPort().withName("http")
                .withPort(80).withProtocol("TCP").endPort().endSpec().build();
        assertThat(ServiceVariables.of(pod("Default").build(), List.of(web))).isEqualTo(Map.of(
                "MY_WEB_SERVICE_HOST", "10.96.3.4", "MY_WEB_SERVICE_PORT", "80", "MY_WEB_SERVICE_PORT_HTTP", "80",
                "MY_WEB_PORT", "tcp://10.96.3.4:80", "MY_WEB_PORT_80_TCP", "tcp://10.96.3.4:80",
                "MY_WEB_PORT_80_TCP_PROTO", "tcp", "MY_WEB_PORT_80_TCP_PORT", "80", "MY_WEB_PORT_80_TCP_ADDR",
                "10.96.3.4"));
        Pod alone = pod("Default").editSpec().withEnableServiceLinks(false).endSpec().build();
        assertThat(ServiceVariables.of(alone, List.of(web))).isEmpty();
    }

    private static PodBuilder pod(String policy) {
        return new PodBuilder().withNewMetadata().withNamespace("team").withName("p").endMetadata().withNewSpec()
                .withDnsPolicy(policy).endSpec();
    }
}
