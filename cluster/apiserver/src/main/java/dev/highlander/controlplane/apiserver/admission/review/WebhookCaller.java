package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.remote.RemoteFailedException;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends an AdmissionReview to one webhook and applies its failure policy. */
final class WebhookCaller {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookCaller.class);
    private static final String GROUP = "admissionregistration.k8s.io";
    /** Exempt from webhooks, so that a broken webhook can always be removed. */
    private static final Set<String> EXEMPT = Set.of("mutatingwebhookconfigurations",
            "validatingwebhookconfigurations", "validatingadmissionpolicies", "validatingadmissionpolicybindings");

    private final Reviewers reviewers;

    WebhookCaller(Reviewers reviewers) {
        this.reviewers = reviewers;
    }

    static boolean isExempt(String group, String plural) {
        return group.equals(GROUP) && EXEMPT.contains(plural);
    }

    /**
     * Returns the webhook's response, or null if the call failed and the failure policy is {@code Ignore}.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 for a dry run that the webhook does not
     *     support, 500 if the call failed and the policy is {@code Fail}
     */
    @Nullable
    WebhookResponse ask(Webhook webhook, VersionedRequest write, boolean mutates) {
        if (write.request().dryRun() && !webhook.dryRun()) {
            throw ApiStatus.badRequest("admission webhook \"" + webhook.name() + "\" does not support dry run");
        }
        String uid = UUID.randomUUID().toString();
        try {
            WebhookResponse verdict = WebhookResponse.read(webhook.name(), webhook.version(), uid, mutates,
                    call(webhook, review(webhook, write, uid)));
            verdict.annotations().forEach((key, value) -> AuditNotes.add(write.request(), key, value));
            return verdict;
        } catch (RemoteFailedException e) {
            String words = "failed calling webhook \"" + webhook.name() + "\": " + e.getMessage();
            if (webhook.failsClosed()) {
                throw ApiStatus.internal(words);
            }
            LOG.warn("event=webhook-failed-open {}", words);
            return null;
        }
    }

    private ObjectNode call(Webhook webhook, ObjectNode review) throws RemoteFailedException {
        try {
            return reviewers.ask(webhook.client(), review, webhook.timeout());
        } catch (RemoteFailedException e) {
            throw new RemoteFailedException("failed to call webhook: " + e.getMessage());
        }
    }

    private static ObjectNode review(Webhook webhook, VersionedRequest write, String uid) {
        ObjectNode review = Json.object().put("kind", "AdmissionReview").put("apiVersion",
                "admission.k8s.io/" + webhook.version());
        ObjectNode request = review.putObject("request").put("uid", uid);
        request.setAll(write.document());
        ObjectNode object = write.object();
        ObjectNode old = write.old();
        request.set("object", object == null ? NullNode.getInstance() : object);
        request.set("oldObject", old == null ? NullNode.getInstance() : old);
        return review;
    }
}
