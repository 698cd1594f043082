package dev.highlander.app.controller.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.Periodic;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import dev.highlander.workloads.injected.manifest.Manifest;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The label's webhooks for an API server on this machine, as in {@code highlander up}. */
public final class LocalWebhook implements AutoCloseable {
    /** Identifies these webhooks, whose port differs between the servers of a shared store. */
    public static final String PATH = "/highlander-up";
    /** The same for workloads. A server of 0.10.0 that shares the store registers this path. */
    public static final String WORKLOADS_PATH = "/highlander-up-workloads";

    private static final Logger LOG = LoggerFactory.getLogger(LocalWebhook.class);
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ROUND = Duration.ofSeconds(10);

    private final KubernetesApi api;
    private final WebhookCertificate certificate;
    private final WebhookServer server;
    private final Periodic rounds;
    // Guarded by this.
    private boolean registered;

    /** Listens on loopback, and registers what the chart would. A cluster whose store is full must still start, so a failed registration is repeated. */
    public LocalWebhook(KubernetesClient client, LabelWebhooks admission, TimeSource time, InstantSource clock)
            throws IOException {
        this.api = new ClientApi(client, TIMEOUT);
        this.certificate = new WebhookCertificate.Own("highlander-webhook", HOST, clock);
        this.server = WebhookServer.startPerCaller(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0),
                certificate.current(),
                true, admission::respond);
        this.rounds = Periodic.start("webhook", ROUND, time, this::round);
        round();
    }

    /** How an API server reaches this process. */
    public ObjectNode clientConfig() {
        return clientConfig(PATH);
    }

    private ObjectNode clientConfig(String path) {
        return JsonNodeFactory.instance.objectNode().put("url", "https://" + HOST + ":" + server.port() + path)
                .put("caBundle", CaBundles.encode(certificate.authority().stream().toList()));
    }

    /** The registration stays, so that no labelled pod is created unguarded during the next start. */
    @Override
    public void close() {
        rounds.close();
        server.close();
    }

    private synchronized void round() {
        try {
            server.use(certificate.current());
            if (!registered) {
                for (ObjectNode object : objects()) {
                    register(object);
                }
                deleteObsoletePolicy();
                registered = true;
            }
        } catch (IOException e) {
            LOG.warn("cannot set up the webhooks of the guard's label; trying again error=\"{}\"", e.getMessage());
        }
    }

    /** A store of 0.6.0 has a policy that rejects standbys unless a webhook of that version has annotated them. */
    private void deleteObsoletePolicy() throws IOException {
        for (String resource : List.of("validatingadmissionpolicybindings", "validatingadmissionpolicies")) {
            KubernetesApi.Response response = api.send("DELETE",
                    "/apis/" + CaBundles.API_VERSION + "/" + resource + "/standbys.label.highlander.plexobject.io",
                    "{}");
            if (response.status() != 404) {
                String _ = response.succeeded();
            }
        }
    }

    private static List<ObjectNode> objects() throws IOException {
        try (InputStream text = Objects.requireNonNull(LocalWebhook.class.getResourceAsStream("label.yaml"))) {
            return Manifest.read("label.yaml", new String(text.readAllBytes(), StandardCharsets.UTF_8)).objects()
                    .stream().map(ManifestObject::tree).toList();
        }
    }

    private void register(ObjectNode object) throws IOException {
        for (JsonNode webhook : object.path("webhooks")) {
            String path = webhook.path("name").asText().startsWith("workloads.") ? WORKLOADS_PATH : PATH;
            webhook.withObject("/clientConfig").setAll(clientConfig(path));
        }
        String plural = object.path("kind").asText().toLowerCase(Locale.ROOT).replaceFirst("y$", "ie") + "s";
        String collection = "/apis/" + CaBundles.API_VERSION + "/" + plural;
        KubernetesApi.Response response = api.send("POST", collection, object.toString());
        if (response.status() == 409) {
            response = api.send("PATCH", collection + "/" + object.at("/metadata/name").asText(), object.toString());
        }
        String _ = response.succeeded();
    }
}
