package dev.highlander.workloads.internal.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the AdmissionReviews of both webhooks, that for pods and that for their owners. It keeps no state. Thread-safe. */
public final class LabelAdmission {
    private static final Logger log = LoggerFactory.getLogger(LabelAdmission.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final String SAMPLE = """
            {"kind": "Deployment", "metadata": {"name": "sample"}, "spec": {"selector": {"matchLabels": {"app": "sample"}}, "template": {
              "spec": {"containers": [{"name": "main", "command": ["true"], "readinessProbe": {"httpGet": {"port": 80}}}]}}}}""";

    private final PodAdmission pods;
    private final OwnerAdmission owners;

    public LabelAdmission(KubernetesClient client, WorkloadSettings settings, ImageConfig.Source registries) {
        KubernetesApi api = new ClientApi(client, REQUEST_TIMEOUT);
        this.pods = new PodAdmission(new Owners(api), new LabelRecords(api));
        this.owners = new OwnerAdmission(api, settings, new Resolver(settings, registries));
    }

    /** Loads what a pod's review needs. The first one may come in a failover, and has two seconds. */
    public static void warmUp() throws IOException {
        ManifestObject owner = new ManifestObject(ManifestObject.JSON.readValue(SAMPLE, ObjectNode.class));
        Pod pod = PodTrial.podOf(owner);
        new Resolution(Resolution.hashOf(owner), "sample", List.of(), Map.of(), false).guard(pod,
                new LabelInjector(owner), List.of());
        Pod _ = ManifestObject.JSON.treeToValue(ManifestObject.JSON.valueToTree(pod), Pod.class);
    }

    /**
     * The response to a review.
     *
     * @throws IOException if the body is none
     */
    public byte[] respond(byte[] body) throws IOException {
        JsonNode request = ManifestObject.JSON.readTree(body).path("request");
        String namespace = request.path("namespace").asText();
        if (!(request.path("object") instanceof ObjectNode tree) || !Owners.isName(namespace)) {
            throw new IOException("expected the review of a namespaced object");
        }
        ObjectNode metadata = tree.withObject("/metadata").put("namespace", namespace);
        ManifestObject object = new ManifestObject(tree);
        if (object.name().isEmpty()) {
            metadata.put("name", object.text("/metadata/generateName"));
        }
        ObjectNode review = ManifestObject.JSON.createObjectNode().put("apiVersion", "admission.k8s.io/v1").put("kind",
                "AdmissionReview");
        ObjectNode response = review.putObject("response").put("uid", request.path("uid").asText());
        try {
            admit(object, request, response);
            response.put("allowed", true);
        } catch (ManifestException e) {
            reject(response, 403, e.getMessage());
        } catch (IOException e) {
            log.warn("cannot review a labelled object namespace={} object=\"{}\" error=\"{}\"", namespace, object,
                    e.getMessage());
            reject(response, 500, object + " cannot be guarded now: " + e.getMessage());
        }
        return ManifestObject.JSON.writeValueAsBytes(review);
    }

    private void admit(ManifestObject object, JsonNode request, ObjectNode response) throws IOException {
        if (!Owners.isName(object.name())) {
            throw object.error("metadata.name: expected lower-case letters, digits, dots and hyphens");
        }
        if (object.is("Pod")) {
            ArrayNode patch = pods.patch(object);
            if (!patch.isEmpty()) {
                response.put("patchType", "JSONPatch").put("patch", ManifestObject.JSON.writeValueAsBytes(patch));
            }
            return;
        }
        Optional<ManifestObject> before = request.path("oldObject") instanceof ObjectNode old
                ? Optional.of(new ManifestObject(old))
                : Optional.empty();
        for (String warning : owners.admit(object, before, request.path("dryRun").asBoolean())) {
            // The API server drops a warning that has a line break.
            response.withArrayProperty("warnings").add(object + ": " + warning.replaceAll("\\s+", " "));
        }
    }

    private static void reject(ObjectNode response, int code, String message) {
        response.put("allowed", false).putObject("status").put("code", code).put("message", message);
    }
}
