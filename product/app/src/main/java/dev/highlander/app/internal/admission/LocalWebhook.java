package dev.highlander.app.internal.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.app.lifecycle.Periodic;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.internal.inject.Manifest;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.label.LabelAdmission;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The label's webhooks for an API server on this machine, as in {@code highlander up}. */
public final class LocalWebhook {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private LocalWebhook() {}

    /** Listens on loopback, and registers what the chart would. The registration stays when the result is closed, so that no pod is created unguarded. */
    public static Closing start(KubernetesClient client, LabelAdmission admission, TimeSource time, InstantSource clock) throws IOException {
        Closing closing = new Closing();
        try {
            WebhookCertificate certificate = new WebhookCertificate.Own("highlander-webhook", HOST, clock);
            WebhookServer server = closing.add("server",
                    WebhookServer.start(new InetSocketAddress(HOST, 0), certificate.current(), true, admission::respond));
            for (ObjectNode object : objects()) {
                for (JsonNode webhook : object.path("webhooks")) {
                    webhook.withObject("/clientConfig").put("url", "https://" + HOST + ":" + server.port() + "/")
                            .put("caBundle", CaBundles.encode(certificate.authority().stream().toList()));
                }
                register(new ClientApi(client, TIMEOUT), object);
            }
            closing.add("renewal", Periodic.start("webhook-certificate", Duration.ofHours(1), time, () -> {
                try {
                    server.use(certificate.current());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }));
            return closing;
        } catch (IOException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private static List<ObjectNode> objects() throws IOException {
        try (InputStream text = Objects.requireNonNull(LocalWebhook.class.getResourceAsStream("label.yaml"))) {
            return Manifest.read("label.yaml", new String(text.readAllBytes(), StandardCharsets.UTF_8)).objects().stream().map(ManifestObject::tree).toList();
        }
    }

    private static void register(KubernetesApi api, ObjectNode object) throws IOException {
        String plural = object.path("kind").asText().toLowerCase(Locale.ROOT).replaceFirst("y$", "ie") + "s";
        String collection = "/apis/" + CaBundles.API_VERSION + "/" + plural;
        KubernetesApi.Response response = api.send("POST", collection, object.toString());
        if (response.status() == 409) {
            response = api.send("PATCH", collection + "/" + object.at("/metadata/name").asText(), object.toString());
        }
        String _ = response.succeeded();
    }
}
