package dev.highlander.controlplane.apiserver.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpProxyTest {
    private static final String PAGE = "<a href=\"/a\">/b</a><img SRC=/c><a href='d'><a href=\"//other/e\">"
            + "<!-- <a href=\"/f\"> --><script>'<a href=\"/g\">'</script>";

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private HttpServer upstream;
    private HttpServer proxy;

    @BeforeEach
    void start() throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        upstream = HttpServer.start(any, null, HttpLimits.defaults(), HttpProxyTest::serve);
        Upstream target = new Upstream("http", InetAddress.getLoopbackAddress(), upstream.port());
        proxy = HttpServer.start(any, null, HttpLimits.defaults(),
                exchange -> new HttpProxy().forward(target, "/proxy", exchange));
    }

    @AfterEach
    void close() {
        client.shutdownNow();
        proxy.close();
        upstream.close();
    }

    @ParameterizedTest
    @CsvSource({"GET, 301", "HEAD, 301", "POST, 200", "PUT, 200", "DELETE, 200", "OPTIONS, 200"})
    void onlyReadsAreRedirectedForAMissingSlash(String method, int status) throws Exception {
        assertThat(send(method, "/proxy").statusCode()).isEqualTo(status);
    }

    @Test
    void absoluteLinksOfHtmlPagesLeadThroughTheProxy() throws Exception {
        assertThat(send("GET", "/proxy/").body())
                .isEqualTo(PAGE.replace("\"/a", "\"/proxy/a").replace("=/c", "=/proxy/c"));
        assertThat(send("GET", "/proxy/page.txt").body()).isEqualTo(PAGE);
    }

    @Test
    void theApiServerPassesEveryMethodOnToPodsAndServices() throws IOException {
        try (ServerInMemory server = new ServerInMemory()) {
            String base = "/api/v1/namespaces/default/";
            server.send("POST", base + "pods", json("{'metadata':{'name':'web','labels':{'app':'web'}},"
                    + "'spec':{'containers':[{'name':'web','image':'web'}]}}"));
            server.send("PATCH", base + "pods/web/status", "application/merge-patch+json",
                    json("{'status':{'podIP':'127.0.0.1','hostIP':'127.0.0.1','phase':'Running',"
                            + "'conditions':[{'type':'Ready','status':'True'}]}}"));
            server.send("POST", base + "services", json("{'metadata':{'name':'web'},"
                    + "'spec':{'selector':{'app':'web'},'ports':[{'port':" + upstream.port() + "}]}}"));
            for (String resource : List.of("pods", "services")) {
                for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS")) {
                    String path = base + resource + "/web:" + upstream.port() + "/proxy/method";
                    assertThat(server.send(method, path, new byte[0]).body()).as("%s %s", method, path)
                            .hasToString("{\"method\":\"" + method + "\"}");
                }
            }
            assertThat(server.send("OPTIONS", base + "pods/web/status", new byte[0]).status()).isEqualTo(405);
        }
    }

    private static void serve(Exchange exchange) throws IOException {
        if (exchange.rawPath().equals("/method")) {
            exchange.respond(200, Map.of("Content-Type", "application/json"),
                    json("{'method':'" + exchange.method() + "'}"));
        } else {
            exchange.respond(200,
                    Map.of("Content-Type",
                            exchange.rawPath().endsWith(".txt") ? "text/plain" : "text/html; charset=utf-8"),
                    PAGE.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("http://localhost:" + proxy.port() + path))
                .method(method, HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.ofString());
    }
}
