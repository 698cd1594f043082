package dev.highlander.controlplane.node.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Queries two real DNS servers on loopback: the cluster's and a stand-in for the upstream. */
class ResolutionTest {
    private static final Map<String, Service> SERVICES = Map.of(
            "default/web", service("web", "10.96.1.2", "ClusterIP"),
            "default/db", service("db", "None", "ClusterIP"),
            "default/out", new ServiceBuilder(service("out", null, "ExternalName")).editSpec()
                    .withExternalName("web.default.svc.cluster.local").endSpec().build());
    private static final EndpointSlice DB = new EndpointSliceBuilder().withAddressType("IPv4")
            .addNewPort().withName("http").withPort(5432).withProtocol("TCP").endPort()
            .addNewEndpoint().withAddresses("10.1.0.1").withHostname("db-0").endEndpoint()
            .addNewEndpoint().withAddresses("10.1.0.2").endEndpoint().build();

    private NameServer machines;
    private NameServer cluster;

    @BeforeEach
    void start() throws Exception {
        InetAddress here = InetAddress.ofLiteral("127.0.0.1");
        // The upstream is a cluster DNS server too, without an upstream of its own.
        machines = NameServer.open(here, Ports.next(), CompletableFuture
                .completedFuture(new Resolution(zone(Map.of()), "machine", new Upstream(List::of, 53))));
        cluster = NameServer.open(here, Ports.next(), CompletableFuture.completedFuture(
                new Resolution(zone(SERVICES), "me", new Upstream(() -> List.of("127.0.0.1"), machines.port()))));
    }

    @AfterEach
    void stop() {
        cluster.close();
        machines.close();
    }

    @Test
    void servicesHaveTheirAddressesAndPodsOfHeadlessOnesTheirOwn() throws Exception {
        assertThat(ask("web.default.svc.cluster.local", Type.A)).containsExactly("10.96.1.2");
        assertThat(ask("WEB.Default.svc.cluster.local", Type.A)).containsExactly("10.96.1.2");
        assertThat(ask("db.default.svc.cluster.local", Type.A)).containsExactly("10.1.0.1", "10.1.0.2");
        assertThat(ask("db-0.db.default.svc.cluster.local", Type.A)).containsExactly("10.1.0.1");
        assertThat(ask("10-1-0-2.db.default.svc.cluster.local", Type.A)).containsExactly("10.1.0.2");
        assertThat(ask("10-9-8-7.default.pod.cluster.local", Type.A)).containsExactly("10.9.8.7");
    }

    @Test
    void portsHaveNames() throws Exception {
        assertThat(ask("_http._tcp.web.default.svc.cluster.local", Type.SRV))
                .containsExactly("0 100 80 web.default.svc.cluster.local.");
        assertThat(ask("_http._tcp.db.default.svc.cluster.local", Type.SRV)).containsExactly(
                "0 50 5432 db-0.db.default.svc.cluster.local.",
                "0 50 5432 10-1-0-2.db.default.svc.cluster.local.");
    }

    @Test
    void addressesHaveNames() throws Exception {
        assertThat(ask("2.1.96.10.in-addr.arpa", Type.PTR)).containsExactly("web.default.svc.cluster.local.");
    }

    @Test
    void resolvesAliasToItsTarget() throws Exception {
        assertThat(ask("out.default.svc.cluster.local", Type.A)).containsExactly("web.default.svc.cluster.local.",
                "10.96.1.2");
    }

    @Test
    void distinguishesUnknownNameFromMissingRecordType() throws Exception {
        assertThat(message("nobody.default.svc.cluster.local", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(message("example.com.default.svc.cluster.local", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        Message sixth = message("web.default.svc.cluster.local", Type.AAAA);
        assertThat(sixth.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(sixth.getSection(Section.ANSWER)).isEmpty();
        assertThat(sixth.getSection(Section.AUTHORITY)).hasSize(1);
    }

    @Test
    void returnsServfailWhenUpstreamIsSilent() throws Exception {
        assertThat(message("example.com", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void reportsItsClusterIdentity() {
        assertThat(Questions.identityAt("127.0.0.1", cluster.port())).contains("me");
        assertThat(Questions.identityAt("127.0.0.1", machines.port())).contains("machine");
    }

    @Test
    void streamsAreAnsweredToo() throws Exception {
        Message query = query("web.default.svc.cluster.local", Type.A);
        byte[] answer = new Upstream(() -> List.of("127.0.0.1"), cluster.port()).ask(query.toWire(), true);
        assertThat(new Message(answer).getSection(Section.ANSWER)).hasSize(1);
    }

    private List<String> ask(String name, int type) throws IOException {
        return message(name, type).getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
    }

    private Message message(String name, int type) throws IOException {
        return new Message(new Upstream(() -> List.of("127.0.0.1"), cluster.port()).ask(query(name, type).toWire(),
                false));
    }

    private static Message query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
    }

    private static Service service(String name, @Nullable String address, String type) {
        return new ServiceBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
                .withNewSpec().withType(type).withClusterIP(address).addNewPort().withName("http").withPort(80)
                .withProtocol("TCP").endPort().endSpec().build();
    }

    private static ClusterZone zone(Map<String, Service> services) {
        return new ClusterZone(new ClusterZone.Directory() {
            @Override
            public @Nullable Service service(String namespace, String name) {
                return services.get(namespace + "/" + name);
            }

            @Override
            public @Nullable Service at(String address) {
                return services.values().stream()
                        .filter(service -> address.equals(service.getSpec().getClusterIP())).findFirst().orElse(null);
            }

            @Override
            public List<EndpointSlice> slices(Service service) {
                return service.getMetadata().getName().equals("db") ? List.of(DB) : List.of();
            }

            @Override
            public boolean hasNamespace(String name) {
                return name.equals("default");
            }
        });
    }
}
