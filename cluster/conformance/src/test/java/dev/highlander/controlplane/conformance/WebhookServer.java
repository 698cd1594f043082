package dev.highlander.controlplane.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.pki.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTPS webhook server behind the Service {@code hook}, with a certificate for the Service's name. */
final class WebhookServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LARGEST = 4 << 20;

    private final CertificateAuthority authority = CertificateAuthority.create("webhooks", InstantSource.system());
    private final Map<String, Responder> paths = new ConcurrentHashMap<>();
    private final HttpServer server;
    /** Every review that was sent, in order. */
    final List<JsonNode> asked = new CopyOnWriteArrayList<>();
    final Api api;
    final String namespace;

    /** Computes the response to a review. */
    interface Responder {
        /** Fills the response, which has its uid already. */
        void answer(JsonNode request, ObjectNode response) throws Exception;
    }

    /** Starts the server, and creates a Service and a ready pod that point to it. */
    WebhookServer(Api api, String namespace) throws IOException {
        this.api = api;
        this.namespace = namespace;
        Credential own = authority.server(List.of("hook." + namespace + ".svc", "localhost"));
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new Tls(own.key(), List.of(own.certificate()), List.of(authority.certificate())),
                HttpLimits.defaults().withCloseTime(Duration.ofSeconds(1)), this::handle);
        String core = "/api/v1/namespaces/" + namespace;
        api.create(core + "/services", "{'metadata':{'name':'hook'},'spec':{'selector':{'app':'hook'},'ports':["
                + "{'port':8443,'targetPort':" + server.port() + "}]}}");
        api.create(core + "/pods", "{'metadata':{'name':'hook','labels':{'app':'hook'}},'spec':{'containers':["
                + "{'name':'main','image':'hook'}]}}");
        api.patch(core + "/pods/hook/status", "{'status':{'podIP':'127.0.0.1','hostIP':'127.0.0.1','conditions':["
                + "{'type':'Ready','status':'True'}]}}");
    }

    private void handle(Exchange exchange) throws IOException {
        JsonNode review = JSON.readTree(exchange.body(LARGEST));
        asked.add(review);
        ObjectNode answer = JSON.createObjectNode();
        answer.set("apiVersion", review.path("apiVersion"));
        answer.set("kind", review.path("kind"));
        ObjectNode response = answer.putObject("response");
        response.set("uid", review.at("/request/uid"));
        try {
            paths.getOrDefault(exchange.rawPath(), (_, _) -> {
                throw new IOException("nobody answers " + exchange.rawPath());
            }).answer(review.path("request"), response);
        } catch (Exception e) {
            throw new IOException("a webhook of a test fails", e);
        }
        exchange.respond(200, Map.of("Content-Type", "application/json"), JSON.writeValueAsBytes(answer));
    }

    /** Registers a handler for a path. */
    void on(String path, Responder responder) {
        paths.put(path, responder);
    }

    /** The port on loopback. */
    int port() {
        return server.port();
    }

    /** The server's CA certificate, encoded for {@code caBundle}. */
    String caBundle() {
        return Base64.getEncoder()
                .encodeToString(Pem.encode(authority.certificate()).getBytes(StandardCharsets.US_ASCII));
    }

    /** A {@code clientConfig} that refers to a path of the Service. */
    String client(String path) {
        return "{'service':{'name':'hook','namespace':'" + namespace + "','path':'" + path
                + "','port':8443},'caBundle':'"
                + caBundle() + "'}";
    }

    /** Adds a JSON patch to an admission response. */
    static void patch(ObjectNode response, String patch) {
        response.put("allowed", true).put("patchType", "JSONPatch").put("patch",
                Base64.getEncoder().encodeToString(patch.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {
        server.close();
    }
}
