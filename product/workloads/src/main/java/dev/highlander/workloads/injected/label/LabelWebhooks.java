package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to the AdmissionReviews of the webhooks for pods, their owners and workloads. Callers are
 * not authenticated, so all that they can cause has a limit. Thread-safe.
 */
public final class LabelWebhooks {
    private static final Logger log = LoggerFactory.getLogger(LabelWebhooks.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final String SAMPLE = """
            {"kind": "Deployment", "metadata": {"name": "sample"}, "spec": {"selector": {"matchLabels": {"app": "sample"}}, "template": {
              "spec": {"containers": [{"name": "main", "command": ["true"], "readinessProbe": {"httpGet": {"port": 80}}}]}}}}""";

    private final PodAdmission pods;
    private final OwnerAdmission owners;
    private final WorkloadAdmission workloads;
    private final ReviewQueue workloadQueue = new ReviewQueue(Duration.ofSeconds(4));
    private final ReviewQueue podQueue = new ReviewQueue(Duration.ofSeconds(2));
    private final ReviewQueue ownerQueue = new ReviewQueue(Duration.ofSeconds(20));
    private final RegistryBudget budget;

    /** For an agent's image that needs no pull secret. */
    public LabelWebhooks(KubernetesClient client, WorkloadSettings settings, ImageConfig.Source registries) {
        this(client, settings, registries, List.of(), InstantSource.system());
    }

    /** {@code pullSecrets} are the names of the Secrets with which the controllers pull the agent's image. */
    public LabelWebhooks(KubernetesClient client, WorkloadSettings settings, ImageConfig.Source registries,
            List<String> pullSecrets, InstantSource clock) {
        KubernetesApi api = new ClientApi(client, REQUEST_TIMEOUT);
        this.pods = new PodAdmission(api, settings);
        this.owners = new OwnerAdmission(api, settings, new Resolver(settings, registries), pullSecrets);
        this.workloads = new WorkloadAdmission(api, settings);
        this.budget = new RegistryBudget(clock);
    }

    /** Loads what a pod's review needs. The first one may come in a failover, and has two seconds. */
    public static void warmUp() throws IOException {
        ManifestObject owner = new ManifestObject(ManifestObject.JSON.readValue(SAMPLE, ObjectNode.class));
        Pod pod = PodTrial.podOf(owner);
        new LabelInjector(owner).guard(pod, "sample", List.of(), Map.of(), List.of());
        Resolutions _ = ManifestObject.JSON.readValue(ManifestObject.JSON.writeValueAsBytes(
                new Resolutions(List.of(), Resolutions.Version.of(owner), List.of(), true, true)), Resolutions.class);
        Pod _ = ManifestObject.JSON.treeToValue(ManifestObject.JSON.valueToTree(pod), Pod.class);
    }

    /** The response to a review whose caller is not known. */
    public byte[] respond(byte[] body) throws IOException {
        return respond(body, "");
    }

    /**
     * The response to a review.
     *
     * @param caller its network address
     * @throws IOException if the body is none
     */
    public byte[] respond(byte[] body, String caller) throws IOException {
        Review review = Review.scan(body);
        Optional<WorkloadKind> kind = WorkloadKind.ofResourceKind(review.current().kind());
        ObjectNode response;
        if (kind.isPresent()) {
            response = workloadQueue.run(caller, review.namespace(), () -> reviewWorkload(review, kind.get()))
                    .orElseGet(() -> unchecked("too many workloads are being reviewed"));
        } else {
            response = reviewLabel(review, caller);
        }
        return ManifestObject.JSON
                .writeValueAsBytes(ManifestObject.JSON.createObjectNode().put("apiVersion", "admission.k8s.io/v1")
                        .put("kind", "AdmissionReview").set("response", response.put("uid", review.uid())));
    }

    private ObjectNode reviewWorkload(Review review, WorkloadKind kind) {
        Review.Scanned old = review.old();
        if (review.excess(review.current()).isPresent() || (old != null && review.excess(old).isPresent())) {
            return unchecked("it is too large");
        }
        try {
            WorkloadResource resource = review.workload(review.current(), kind);
            WorkloadAdmission.Result result = workloads.review(resource,
                    old == null ? null : review.workload(old, kind));
            String subject = kind.resourceKind() + " " + resource.getMetadata().getName();
            if (!result.errors().isEmpty()) {
                return rejection(400, subject + ": " + String.join("; ", result.errors()));
            }
            return allowed(subject, result.warnings());
        } catch (IOException | ManifestException e) {
            return unchecked(String.valueOf(e.getMessage()));
        }
    }

    /** A workload is admitted if it cannot be reviewed. Its status shows any error later. */
    private static ObjectNode unchecked(String why) {
        return allowed("the workload was not validated", List.of(why));
    }

    private ObjectNode reviewLabel(Review review, String caller) {
        ReviewQueue queue = review.isPod() ? podQueue : ownerQueue;
        return review.excess(review.current()).map(why -> rejection(413, why))
                .or(() -> queue.run(caller, review.namespace(), () -> decide(review, caller)))
                .orElseGet(() -> rejection(429, "too many labelled objects are being reviewed; try again"));
    }

    private ObjectNode decide(Review review, String caller) {
        try {
            return admit(review, caller);
        } catch (ManifestException e) {
            return rejection(403, e.getMessage());
        } catch (IOException e) {
            log.warn("cannot review a labelled object namespace={} caller={} error=\"{}\"", review.namespace(), caller,
                    e.getMessage());
            return rejection(500, "it cannot be guarded now: " + e.getMessage());
        }
    }

    private ObjectNode admit(Review review, String caller) throws IOException {
        ManifestObject object = review.read(review.current());
        OwnerRules.checkSize(object);
        if (review.isPod()) {
            return admitted(pods.patch(object, review.dryRun()));
        }
        return allowed(object.toString(),
                owners.admit(object, review.dryRun(), reads -> budget.take(caller, review.namespace(), reads)));
    }

    private static ObjectNode admitted(ArrayNode patch) throws IOException {
        ObjectNode response = allowed();
        return patch.isEmpty()
                ? response
                : response.put("patchType", "JSONPatch").put("patch", ManifestObject.JSON.writeValueAsBytes(patch));
    }

    private static ObjectNode allowed() {
        return ManifestObject.JSON.createObjectNode().put("allowed", true);
    }

    private static ObjectNode allowed(String subject, List<String> warnings) {
        ObjectNode response = allowed();
        for (String warning : warnings) {
            // The API server drops a warning that has a line break.
            response.withArrayProperty("warnings").add(subject + ": " + warning.replaceAll("\\s+", " "));
        }
        return response;
    }

    private static ObjectNode rejection(int code, String message) {
        ObjectNode response = ManifestObject.JSON.createObjectNode().put("allowed", false);
        response.putObject("status").put("code", code).put("message", message);
        return response;
    }
}
