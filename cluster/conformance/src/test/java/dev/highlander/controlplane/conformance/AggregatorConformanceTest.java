package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.pki.Tls;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' Aggregator conformance test, with a small server in place of the sample API server. */
@Tag("conformance")
@DisplayName("Aggregator")
@Tag("integration")
class AggregatorConformanceTest {
    private static final String WARDLE = "/apis/wardle.example.com/v1alpha1";
    private static final String FLUNDERS = WARDLE + "/namespaces/default/flunders";
    private static final String SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
    private static final String NAME = SERVICES + "/v1alpha1.wardle.example.com";

    private final CertificateAuthority authority = CertificateAuthority.create("cluster", InstantSource.system());
    private final CertificateAuthority others = CertificateAuthority.create("wardle", InstantSource.system());
    private final SystemTime time = new SystemTime("aggregator-test");
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time).withProxy(
            new FrontProxy(authority.client(FrontProxy.NAME, List.of()), authority.certificate())));
    private final LocalClients clients = new LocalClients(server.handler());
    private final KubernetesClient admin = clients.client(new TrustedUser("admin",
            List.of("system:masters", "system:authenticated")));
    private final Api api = new Api(admin);
    private final HttpServer wardle;

    AggregatorConformanceTest() throws IOException {
        Credential own = others.server(List.of("sample-api.default.svc"));
        wardle = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new Tls(own.key(), List.of(own.certificate()), List.of(authority.certificate())),
                HttpLimits.defaults().withCloseTime(Duration.ofSeconds(1)), AggregatorConformanceTest::serve);
    }

    @AfterEach
    void close() {
        admin.close();
        wardle.close();
        server.close();
        store.close();
        time.close();
    }

    /** Trusts the front proxy's headers, as extension servers do. */
    private static void serve(Exchange exchange) throws IOException {
        var shown = exchange.peer().certificate();
        if (shown == null || !shown.getSubjectX500Principal().getName().equals("CN=" + FrontProxy.NAME)) {
            exchange.respond(401, Map.of(), new byte[0]);
            return;
        }
        String answer = switch (exchange.rawPath()) {
            case WARDLE -> "{'kind':'APIResourceList','apiVersion':'v1','groupVersion':'wardle.example.com/v1alpha1',"
                    + "'resources':[{'name':'flunders','singularName':'flunder','namespaced':true,'kind':'Flunder',"
                    + "'verbs':['create','get','list']}]}";
            case FLUNDERS -> "{'kind':'Flunder','apiVersion':'wardle.example.com/v1alpha1','metadata':{'name':'"
                    + exchange.method().toLowerCase(java.util.Locale.ROOT) + "','annotations':{'user':'"
                    + exchange.header("X-Remote-User") + "','groups':'"
                    + String.join(",", exchange.headers("X-Remote-Group")) + "','said':'"
                    + new String(exchange.body(1 << 20), StandardCharsets.UTF_8).length() + "'}}}";
            default -> "";
        };
        exchange.respond(answer.isEmpty() ? 404 : 200, Map.of("Content-Type", "application/json"),
                answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private void register() {
        String bundle = Base64.getEncoder()
                .encodeToString(Pem.encode(others.certificate()).getBytes(StandardCharsets.US_ASCII));
        api.create(SERVICES, "{'metadata':{'name':'v1alpha1.wardle.example.com'},'spec':{'group':'wardle.example.com',"
                + "'version':'v1alpha1','groupPriorityMinimum':2000,'versionPriority':200,'caBundle':'" + bundle
                + "','service':{'name':'sample-api','namespace':'default','port':7443}}}");
    }

    private void serveBehindService() {
        String core = "/api/v1/namespaces/default";
        api.create(core + "/pods", "{'metadata':{'name':'sample','labels':{'app':'sample'}},'spec':{'containers':["
                + "{'name':'main','image':'i'}]}}");
        api.patch(core + "/pods/sample/status", "{'status':{'podIP':'127.0.0.1','hostIP':'127.0.0.1','conditions':["
                + "{'type':'Ready','status':'True'}]}}");
        api.create(core + "/services", "{'metadata':{'name':'sample-api'},'spec':{'selector':{'app':'sample'},"
                + "'ports':[{'port':7443,'targetPort':" + wardle.port() + "}]}}");
    }

    private String available() {
        return api.get(NAME).at("/status/conditions/0/reason").asText();
    }

    @Test
    @DisplayName("Should be able to support the 1.17 Sample API Server using the current Aggregator")
    void proxiesToAggregatedApiServer() {
        register();
        eventuallyIgnoringExceptions(() -> assertThat(available()).isEqualTo("ServiceNotFound"));
        assertThat(api.refused("GET", FLUNDERS, null).path("code").asInt()).isEqualTo(503);

        serveBehindService();
        eventuallyIgnoringExceptions(() -> assertThat(available()).isEqualTo("Passed"));
        JsonNode made = api.create(FLUNDERS, "{'kind':'Flunder','metadata':{'name':'x'}}");
        assertThat(made.at("/metadata/name").asText()).isEqualTo("post");
        assertThat(made.at("/metadata/annotations/user").asText()).isEqualTo("admin");
        assertThat(made.at("/metadata/annotations/groups").asText()).contains("system:masters");

        assertThat(api.get("/apis").path("groups").findValuesAsText("name")).contains("wardle.example.com", "apps");
        assertThat(api.get("/apis/wardle.example.com").at("/preferredVersion/version").asText()).isEqualTo("v1alpha1");
        assertThat(api.get(WARDLE).at("/resources/0/kind").asText()).isEqualTo("Flunder");
        assertThat(api.get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
                .at("/data/requestheader-allowed-names").asText()).isEqualTo("[\"front-proxy-client\"]");

        // An unauthorized request is not forwarded.
        try (KubernetesClient nobody = clients.client(new TrustedUser("jane", List.of("system:authenticated")))) {
            assertThat(new Api(nobody).refused("GET", FLUNDERS, null).path("message").asText())
                    .contains("cannot list resource \"flunders\" in API group \"wardle.example.com\"");
        }
        api.delete(NAME);
        assertThat(api.refused("GET", FLUNDERS, null).path("code").asInt()).isEqualTo(404);
        eventuallyIgnoringExceptions(() -> assertThat(api.get("/apis").path("groups").findValuesAsText("name"))
                .doesNotContain("wardle.example.com"));
    }
}
