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
 * One parsed webhook of a mutating or validating webhook configuration.
 *
 * @param id the unique {@code configuration/name}
 * @param name its name
 * @param criteria its rules and selectors
 * @param conditions its {@code matchConditions}; null if they do not compile, which validation prevents
 * @param failsClosed whether its {@code failurePolicy} is {@code Fail}
 * @param timeout the timeout of a call
 * @param dryRun whether its {@code sideEffects} allow dry runs
 * @param again whether its {@code reinvocationPolicy} is {@code IfNeeded}
 * @param client its {@code clientConfig}
 * @param version the {@code AdmissionReview} version to send
 */
record Webhook(String id, String name, MatchCriteria criteria, @Nullable MatchConditions conditions,
        boolean failsClosed,
        Duration timeout, boolean dryRun, boolean again, JsonNode client, String version) {
    private static final int DEFAULT_TIMEOUT_SECONDS = 10;

    /** The webhooks of a configuration in order. */
    static List<Webhook> read(ObjectNode configuration) {
        String owner = configuration.path("metadata").path("name").asText();
        List<Webhook> webhooks = new ArrayList<>();
        for (JsonNode webhook : configuration.path("webhooks")) {
            String name = webhook.path("name").asText();
            String effects = webhook.path("sideEffects").asText();
            webhooks.add(new Webhook(owner + "/" + name, name, MatchCriteria.ofWebhook(webhook),
                    conditions(webhook.path("matchConditions")),
                    !webhook.path("failurePolicy").asText().equals("Ignore"),
                    Duration.ofSeconds(webhook.path("timeoutSeconds").asInt(DEFAULT_TIMEOUT_SECONDS)),
                    effects.equals("None") || effects.equals("NoneOnDryRun"),
                    webhook.path("reinvocationPolicy").asText().equals("IfNeeded"), webhook.path("clientConfig"),
                    version(webhook.path("admissionReviewVersions"))));
        }
        return List.copyOf(webhooks);
    }

    private static @Nullable MatchConditions conditions(JsonNode conditions) {
        try {
            return conditions.isEmpty()
                    ? MatchConditions.NONE
                    : MatchConditions.compile(conditions, new WriteExpressions(false));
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
     * Returns the request in the version to send to this webhook, or null if it does not match.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if the webhook fails closed and its
     *     conditions cannot be evaluated
     */
    @Nullable
    VersionedRequest match(VersionedRequest write, ClusterReader cluster, Authorizer authorizer) {
        VersionedRequest matched = criteria.match(write, cluster);
        if (matched == null || conditions == null || conditions.all().isEmpty()) {
            return conditions == null && matched != null
                    ? refuseOrSkip(write, "its match conditions do not compile")
                    : matched;
        }
        try {
            return conditions.hold(matched.facts(cluster, authorizer)) ? matched : null;
        } catch (MatchConditions.FailedException e) {
            return refuseOrSkip(write, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable VersionedRequest refuseOrSkip(VersionedRequest write, String why) {
        if (failsClosed) {
            throw ApiStatus.forbidden(write.request().kind().group(), write.request().kind().plural(),
                    write.request().name(), why);
        }
        return null;
    }
}
