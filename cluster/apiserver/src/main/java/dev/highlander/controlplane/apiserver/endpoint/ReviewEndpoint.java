package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.Decision;
import dev.highlander.controlplane.apiserver.access.RoleAuthorizer;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.ServiceAccountTokens;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.present.Representation;
import dev.highlander.controlplane.apiserver.present.Representation.Form;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Serves the review APIs, such as SubjectAccessReview and TokenReview. A review is not stored: the response is the
 * request with its status filled in.
 */
final class ReviewEndpoint {
    private final ObjectVerbs verbs;
    private final Authorizer authorizer;
    private final RoleAuthorizer roles;
    private final ServiceAccountTokens tokens;
    private final InstantSource clock;

    ReviewEndpoint(ObjectVerbs verbs, Authorizer authorizer, RoleAuthorizer roles, ServiceAccountTokens tokens,
            InstantSource clock) {
        this.verbs = verbs;
        this.authorizer = authorizer;
        this.roles = roles;
        this.tokens = tokens;
        this.clock = clock;
    }

    /** Whether the kind is a review. */
    boolean answers(Kind kind) {
        return kind.group().equals("authorization.k8s.io") || kind.group().equals("authentication.k8s.io");
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        Kind kind = request.kind();
        // Reviews have no Table or PartialObjectMetadata representation.
        Representation representation = Representation.choose(exchange.headers("Accept"),
                request.query().flag("pretty"), Set.of(Form.OBJECT));
        WriteOptions options = WriteOptions.read(request.query(), "CreateOptions", exchange.header("User-Agent"));
        WriteRequest write = new WriteRequest(registry, kind, request.namespace(), "", "", user, options,
                new ArrayList<>());
        ObjectNode review = RequestBodies.decode(kind, exchange, write);
        WriteRequests.checkNamespace(write, review);
        WriteRequests.updateManagedFields(write, review, kind.schema(), clock);
        verbs.admit(write, true, review);
        JsonNode spec = review.path("spec");
        ObjectNode status = switch (kind.names().kind()) {
            case "SelfSubjectReview" -> whoAmI(user, review);
            case "SelfSubjectAccessReview" -> verdict(user, AccessReviews.attributes(review, request));
            case "SubjectAccessReview", "LocalSubjectAccessReview" ->
                verdict(subject(spec, kind), AccessReviews.attributes(review, request));
            case "SelfSubjectRulesReview" -> rules(user, spec.path("namespace").asText());
            case "TokenReview" -> tokenVerdict(spec);
            default -> throw new ApiStatus(405, "MethodNotAllowed",
                    "this server does not answer " + kind.names().kind() + "; it authenticates by client certificate",
                    ApiStatus.Details.EMPTY).exception();
        };
        review.set("status", status);
        response.warnings(write.warnings());
        response.send(201, representation.encoding().mediaType(), ObjectPresenter.bytes(review, representation));
    }

    private ObjectNode whoAmI(User user, ObjectNode review) {
        review.withObject("/metadata").put("creationTimestamp",
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        ObjectNode status = Json.object();
        status.set("userInfo", info(user));
        return status;
    }

    private ObjectNode tokenVerdict(JsonNode spec) {
        List<String> audiences = texts(spec.path("audiences"));
        if (audiences.isEmpty()) {
            audiences.add(ServiceAccountTokens.ISSUER);
        }
        String token = spec.path("token").asText();
        if (token.isEmpty()) {
            throw ApiStatus.badRequest("spec.token is required in a TokenReview");
        }
        audiences.removeIf(audience -> tokens.user(token, List.of(audience)) == null);
        User user = tokens.user(token, audiences);
        ObjectNode status = Json.object();
        if (user == null) {
            status.putObject("user");
            return status.put("error", "[invalid bearer token]");
        }
        status.put("authenticated", true);
        status.set("user", info(user));
        ArrayNode meant = status.putArray("audiences");
        audiences.forEach(meant::add);
        return status;
    }

    private static ObjectNode info(User user) {
        ObjectNode info = Json.object().put("username", user.name());
        if (!user.uid().isEmpty()) {
            info.put("uid", user.uid());
        }
        ArrayNode groups = info.putArray("groups");
        user.groups().forEach(groups::add);
        if (!user.extra().isEmpty()) {
            ObjectNode extra = info.putObject("extra");
            user.extra().forEach((key, values) -> {
                ArrayNode array = extra.putArray(key);
                values.forEach(array::add);
            });
        }
        return info;
    }

    private ObjectNode verdict(User user, Attributes attributes) {
        Decision decision = authorizer.authorize(user, attributes);
        ObjectNode status = Json.object().put("allowed", decision.allowed());
        if (!decision.reason().isEmpty()) {
            status.put("reason", decision.reason());
        }
        return status;
    }

    private ObjectNode rules(User user, String namespace) {
        if (namespace.isEmpty()) {
            throw ApiStatus.badRequest("spec.namespace is required in a SelfSubjectRulesReview");
        }
        ObjectNode status = Json.object();
        ArrayNode resources = status.putArray("resourceRules");
        ArrayNode paths = status.putArray("nonResourceRules");
        for (ObjectNode rule : roles.rules(user, namespace)) {
            (rule.has("nonResourceURLs") ? paths : resources).add(rule);
        }
        // What the node authorizer allows cannot be written as rules.
        return status.put("incomplete", NodeAuthorizer.nodeOf(user).isPresent());
    }

    private static User subject(JsonNode spec, Kind kind) {
        List<String> groups = texts(spec.path("groups"));
        String name = spec.path("user").asText();
        if (name.isEmpty() && groups.isEmpty()) {
            Problems problems = new Problems();
            problems.invalid(FieldPath.of("spec", "user"), name, "at least one of user or group must be specified");
            throw ApiStatus.invalid(kind.group(), kind.names().kind(), "", problems.all());
        }
        Map<String, List<String>> extra = new HashMap<>();
        spec.path("extra").properties().forEach(entry -> extra.put(entry.getKey(), texts(entry.getValue())));
        return new User(name, spec.path("uid").asText(), groups, extra);
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(text -> texts.add(text.asText()));
        return texts;
    }
}
