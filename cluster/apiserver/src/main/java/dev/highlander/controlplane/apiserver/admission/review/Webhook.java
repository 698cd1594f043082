package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.expressions.MalformedExpressionException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A webhook of a configuration.
 *
 * @param id names it among all
 * @param name its name
 * @param criteria which writes it is asked about
 * @param conditions what must be true of them; null if they do not compile, which a stored one never does
 * @param failsClosed whether a write is refused if it cannot be asked
 * @param timeout how long it may take
 * @param dryRun whether it may be asked about a write that will not be
 * @param again whether it is asked again if others change the object after it
 * @param client how to reach it ({@code clientConfig})
 * @param version the version of {@code AdmissionReview} that it understands
 */
record Webhook(String id, String name, Criteria criteria, @Nullable Conditions conditions, boolean failsClosed,
        Duration timeout, boolean dryRun, boolean again, JsonNode client, String version) {
    private static final int USUAL_SECONDS = 10;

    /** The webhooks of a configuration in order. */
    static List<Webhook> read(ObjectNode configuration) {
        String owner = configuration.path("metadata").path("name").asText();
        List<Webhook> webhooks = new ArrayList<>();
        for (JsonNode webhook : configuration.path("webhooks")) {
            String name = webhook.path("name").asText();
            String effects = webhook.path("sideEffects").asText();
            webhooks.add(new Webhook(owner + "/" + name, name, Criteria.ofWebhook(webhook),
                    conditions(webhook.path("matchConditions")),
                    !webhook.path("failurePolicy").asText().equals("Ignore"),
                    Duration.ofSeconds(webhook.path("timeoutSeconds").asInt(USUAL_SECONDS)),
                    effects.equals("None") || effects.equals("NoneOnDryRun"),
                    webhook.path("reinvocationPolicy").asText().equals("IfNeeded"), webhook.path("clientConfig"),
                    version(webhook.path("admissionReviewVersions"))));
        }
        return List.copyOf(webhooks);
    }

    private static @Nullable Conditions conditions(JsonNode conditions) {
        try {
            return conditions.isEmpty()
                    ? Conditions.NONE
                    : Conditions.compile(conditions, new WriteExpressions(false));
        } catch (MalformedExpressionException e) {
            return null;
        }
    }

    private static String version(JsonNode understood) {
        for (JsonNode version : understood) {
            if (version.asText().equals("v1") || version.asText().equals("v1beta1")) {
                return version.asText();
            }
        }
        return "v1";
    }

    /**
     * The write as it is to be asked about it, or null if it is not.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if it fails closed and its conditions cannot be evaluated
     */
    @Nullable
    ReviewedWrite match(ReviewedWrite write, ClusterReader cluster, Authorizer authorizer) {
        ReviewedWrite meant = criteria.match(write, cluster);
        if (meant == null || conditions == null || conditions.all().isEmpty()) {
            return conditions == null && meant != null
                    ? refuseOrSkip(write, "its match conditions do not compile")
                    : meant;
        }
        try {
            return conditions.hold(meant.facts(cluster, authorizer)) ? meant : null;
        } catch (Conditions.FailedException e) {
            return refuseOrSkip(write, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable ReviewedWrite refuseOrSkip(ReviewedWrite write, String why) {
        if (failsClosed) {
            throw ApiStatus.forbidden(write.request().kind().group(), write.request().kind().plural(),
                    write.request().name(), why);
        }
        return null;
    }
}
