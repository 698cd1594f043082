package dev.highlander.app.controller.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a controller's CA in the {@code caBundle} of both webhook configurations. A bundle has one CA for each controller's pod, under that pod's name. */
final class CaBundles {
    static final String API_VERSION = "admissionregistration.k8s.io/v1";
    private static final Logger LOG = LoggerFactory.getLogger(CaBundles.class);
    private static final JsonMapper JSON = new JsonMapper();

    private final KubernetesApi api;
    private final String name;
    private final X509Certificate own;
    /** By resource. */
    private final Map<String, Informer<GenericKubernetesResource>> configurations = new TreeMap<>();

    CaBundles(Informers informers, ClientApi api, String name, X509Certificate own) {
        this.api = api;
        this.name = name;
        this.own = own;
        for (String resource : List.of("mutatingwebhookconfigurations", "validatingwebhookconfigurations")) {
            configurations.put(resource,
                    informers.watch(api.client(), GenericKubernetesResource.class, API_VERSION, resource)
                            .withField("metadata.name", name).start());
        }
    }

    /** Adds this controller's CA, and removes those of pods that are gone. Returns whether the configurations that exist trust this controller. */
    boolean publish(Set<String> pods) throws IOException {
        boolean trusted = true;
        for (var entry : configurations.entrySet()) {
            for (GenericKubernetesResource configuration : entry.getValue().list()) {
                trusted &= publish(entry.getKey(), JSON.valueToTree(configuration), pods);
            }
        }
        return trusted;
    }

    /** The value of a {@code caBundle}. */
    static String encode(List<X509Certificate> authorities) {
        return Base64.getEncoder().encodeToString(
                authorities.stream().map(Pem::encode).collect(Collectors.joining())
                        .getBytes(StandardCharsets.US_ASCII));
    }

    private boolean publish(String resource, JsonNode configuration, Set<String> pods) throws IOException {
        JsonNode webhooks = configuration.path("webhooks").deepCopy();
        boolean trusted = true;
        for (JsonNode webhook : webhooks) {
            List<X509Certificate> present = decode(webhook.at("/clientConfig/caBundle").asText());
            trusted &= present.contains(own);
            Map<String, X509Certificate> byPod = new TreeMap<>();
            present.forEach(authority -> byPod.put(podOf(authority), authority));
            byPod.keySet().retainAll(pods);
            byPod.put(podOf(own), own);
            webhook.withObject("/clientConfig").put("caBundle", encode(List.copyOf(byPod.values())));
        }
        if (webhooks.equals(configuration.path("webhooks"))) {
            return true;
        }
        ObjectNode patch = JSON.createObjectNode().set("webhooks", webhooks);
        patch.putObject("metadata").set("resourceVersion", configuration.at("/metadata/resourceVersion"));
        KubernetesApi.Response response = api.send("PATCH", "/apis/" + API_VERSION + "/" + resource + "/" + name,
                patch.toString());
        if (response.status() == 409) {
            return trusted; // another controller was first
        }
        String _ = response.succeeded();
        LOG.info("updated the webhook's caBundle resource={} name={}", resource, name);
        return true;
    }

    private static List<X509Certificate> decode(String bundle) {
        try {
            return bundle.isEmpty()
                    ? List.of()
                    : Pem.certificates("caBundle",
                            new String(Base64.getDecoder().decode(bundle), StandardCharsets.US_ASCII));
        } catch (PkiException e) {
            LOG.warn("the webhook's caBundle is invalid, and is replaced error=\"{}\"", e.getMessage());
            return List.of();
        }
    }

    private static String podOf(X509Certificate authority) {
        return authority.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
    }
}
