package dev.highlander.app.shards;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.controller.admission.WebhookServer;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.OwnKey;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import dev.highlander.resources.placement.Affinity;
import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.sharding.ApiKinds;
import dev.highlander.sharding.labels.LabelNames;
import dev.highlander.sharding.labels.LabelSharder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhook;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfigurationBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.RuleWithOperations;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.RuleWithOperationsBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mutating webhook that labels objects at creation, so that their replica sees them at once.
 *
 * <p>It never rejects an object. If the owner is unknown, the sharder adds the label a moment later. Callers are not
 * authenticated, because the responses contain no secret.
 */
final class ShardLabelWebhook implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShardLabelWebhook.class);
    /** Anybody can call, and a tree takes many times the size of its text. The sharder labels a larger object after its creation. */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(100_000).build()).build());
    private static final int TIMEOUT_SECONDS = 2;
    private static final String LOOPBACK = "127.0.0.1";

    /**
     * The webhook's scope and address.
     *
     * @param config the ShardConfig's name
     * @param host the host name by which the API server reaches it
     * @param port 0 for any free port
     */
    record Place(String namespace, String config, List<Selection> selections, String host, int port) {
        /** The name of its webhook configuration. */
        String name() {
            return "labels." + config + "." + namespace + ".shard.io";
        }
    }

    private final KubernetesClient client;
    private final Place place;
    private final WebhookServer server;

    private ShardLabelWebhook(KubernetesClient client, Place place, WebhookServer server) {
        this.client = client;
        this.place = place;
        this.server = server;
    }

    /**
     * Starts the server with a new certificate, and registers it with the API server.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    static ShardLabelWebhook start(KubernetesClient client, LabelSharder sharder, Place place, InstantSource clock) {
        try {
            CertificateAuthority authority = CertificateAuthority.create(place.name(), clock);
            Credential own = authority.server(List.of(place.host()));
            WebhookServer server = WebhookServer.start(
                    place.host().equals(LOOPBACK)
                            ? new InetSocketAddress(InetAddress.getLoopbackAddress(), place.port())
                            : new InetSocketAddress(place.port()),
                    new OwnKey(own.key(), List.of(own.certificate())), true, request -> respond(request, sharder));
            ShardLabelWebhook webhook = new ShardLabelWebhook(client, place, server);
            try {
                client.resource(webhook.configuration(Pem.encode(authority.certificate())))
                        .createOr(NonDeletingOperation::update);
            } catch (RuntimeException e) {
                server.close();
                throw e;
            }
            return webhook;
        } catch (PkiException e) {
            throw new IllegalStateException("no certificate for " + place.host() + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MutatingWebhookConfiguration configuration(String authority) {
        List<MutatingWebhook> webhooks = new ArrayList<>();
        for (Selection selection : place.selections()) {
            webhooks.add(webhook("kind-" + webhooks.size() + "." + place.name(), selection, authority));
        }
        return new MutatingWebhookConfigurationBuilder().withNewMetadata().withName(place.name()).endMetadata()
                .withWebhooks(webhooks).build();
    }

    private MutatingWebhook webhook(String name, Selection selection, String authority) {
        MutatingWebhook webhook = new MutatingWebhook();
        webhook.setName(name);
        webhook.setAdmissionReviewVersions(List.of("v1"));
        webhook.setSideEffects("None");
        webhook.setFailurePolicy("Ignore");
        webhook.setTimeoutSeconds(TIMEOUT_SECONDS);
        webhook.setClientConfig(clientConfig(authority));
        webhook.setRules(List.of(creationOf(selection)));
        webhook.setNamespaceSelector(namespacesOf(selection));
        selection.labelSelector().ifPresent(labels -> webhook.setObjectSelector(selector(labels)));
        return webhook;
    }

    private WebhookClientConfig clientConfig(String authority) {
        String caBundle = Base64.getEncoder().encodeToString(authority.getBytes(StandardCharsets.US_ASCII));
        return new WebhookClientConfigBuilder().withUrl("https://" + place.host() + ":" + server.port() + "/")
                .withCaBundle(caBundle).build();
    }

    private RuleWithOperations creationOf(Selection selection) {
        // An apiVersion of the core group, such as v1, has no slash.
        int slash = selection.apiVersion().indexOf('/');
        String group = slash < 0 ? "" : selection.apiVersion().substring(0, slash);
        String version = selection.apiVersion().substring(slash + 1);
        return new RuleWithOperationsBuilder().withOperations("CREATE").withApiGroups(group).withApiVersions(version)
                .withResources(ApiKinds.plural(client, selection).orElseThrow()).build();
    }

    /** Without a selector, only the ShardConfig's own namespace. */
    private LabelSelector namespacesOf(Selection selection) {
        if (selection.namespaceSelector().isPresent()) {
            return selector(selection.namespaceSelector().get());
        }
        return new LabelSelectorBuilder().withMatchLabels(Map.of("kubernetes.io/metadata.name", place.namespace()))
                .build();
    }

    private static LabelSelector selector(Affinity.Selector selector) {
        return new KubernetesSerialization().convertValue(RecordWriter.write(selector), LabelSelector.class);
    }

    private static byte[] respond(byte[] body, LabelSharder sharder) throws IOException {
        JsonNode request = JSON.readTree(body).path("request");
        ObjectNode review = JSON.createObjectNode().put("apiVersion", "admission.k8s.io/v1")
                .put("kind", "AdmissionReview");
        ObjectNode response = review.putObject("response").put("uid", request.path("uid").asText())
                .put("allowed", true);
        GenericKubernetesResource object = JSON.convertValue(request.path("object"), GenericKubernetesResource.class);
        Optional<String> owner = object == null || object.getMetadata() == null
                ? Optional.empty()
                : sharder.ownerOf(object);
        owner.ifPresent(replica -> response.put("patchType", "JSONPatch").put("patch", Base64.getEncoder()
                .encodeToString(patch(request.path("object").path("metadata"), sharder.names(), replica).toString()
                        .getBytes(StandardCharsets.UTF_8))));
        return JSON.writeValueAsBytes(review);
    }

    /** A JSON patch that adds the label and the annotation, and keeps the existing ones. */
    static ArrayNode patch(JsonNode metadata, LabelNames names, String replica) {
        ArrayNode patch = JSON.createArrayNode();
        put(patch, metadata, "labels", names.shard(), replica);
        put(patch, metadata, "annotations", names.epoch(), "1");
        return patch;
    }

    private static void put(ArrayNode patch, JsonNode metadata, String map, String name, String value) {
        if (!metadata.path(map).isObject()) {
            patch.addObject().put("op", "add").put("path", "/metadata/" + map).putObject("value");
        }
        patch.addObject().put("op", "add").put("path", "/metadata/" + map + "/" + name.replace("/", "~1"))
                .put("value", value);
    }

    /** Stops the webhook. Objects are then labelled only after their creation. */
    @Override
    public void close() {
        try {
            client.admissionRegistration().v1().mutatingWebhookConfigurations().withName(place.name()).delete();
        } catch (KubernetesClientException e) {
            log.warn("event=webhook-left name={} {}", place.name(), e.getMessage());
        }
        server.close();
    }
}
