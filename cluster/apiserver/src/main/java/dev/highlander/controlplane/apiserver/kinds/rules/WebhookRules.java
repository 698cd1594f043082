package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates webhook configurations, ValidatingAdmissionPolicies and their bindings. */
public final class WebhookRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final List<String> FAILURE_POLICIES = List.of("Fail", "Ignore");
    private static final List<String> OPERATIONS = List.of("*", "CONNECT", "CREATE", "DELETE", "UPDATE");
    private static final List<String> ACTIONS = List.of("Audit", "Deny", "Warn");

    private WebhookRules() {}

    static void webhooks(ObjectNode configuration, Problems problems) {
        Set<String> names = new HashSet<>();
        Check.each(configuration, "webhooks", FieldPath.ROOT, (webhook, path) -> {
            String name = Tree.text(webhook, "name");
            if (Check.format(webhook, "name", path, problems, NameFormats::dnsSubdomain)) {
                Check.invalidIf(name.split("\\.", -1).length < 3, webhook, "name", path, problems,
                        "should be a domain with at least three segments separated by dots");
            }
            if (!name.isEmpty() && !names.add(name)) {
                problems.duplicate(path.field("name"), webhook.path("name"));
            }
            webhook(webhook, path, problems);
        });
    }

    private static void webhook(JsonNode webhook, FieldPath path, Problems problems) {
        Check.each(webhook, "rules", path, (rule, at) -> rule(rule, at, problems));
        Check.oneOfIfGiven(webhook, "failurePolicy", path, problems, FAILURE_POLICIES);
        Check.oneOfIfGiven(webhook, "reinvocationPolicy", path, problems, List.of("IfNeeded", "Never"));
        if (!Tree.has(webhook, "sideEffects")) {
            problems.required(path.field("sideEffects"), "must specify one of None, NoneOnDryRun");
        }
        Check.oneOfIfGiven(webhook, "sideEffects", path, problems, List.of("None", "NoneOnDryRun"));
        long timeout = webhook.path("timeoutSeconds").asLong(1);
        Check.invalidIf(timeout < 1 || timeout > 30, webhook, "timeoutSeconds", path, problems,
                "the timeout value must be between 1 and 30 seconds");
        matching(webhook, path, problems);
        clientConfig(webhook.path("clientConfig"), path.field("clientConfig"), problems);
        ExpressionRules.conditions(webhook, path, problems);
        reviewVersions(webhook, "admissionReviewVersions", path, problems);
    }

    /** Validates {@code admissionReviewVersions} or {@code conversionReviewVersions}. */
    public static void reviewVersions(JsonNode webhook, String field, FieldPath path, Problems problems) {
        List<String> versions = Tree.texts(webhook, field);
        if (versions.isEmpty()) {
            problems.required(path.field(field), "must specify one of v1, v1beta1");
            return;
        }
        Set<JsonNode> seen = new HashSet<>();
        Check.each(webhook, field, path, (version, at) -> {
            if (seen.add(version)) {
                Check.format(version.asText(), at, problems, NameFormats::dns1035Label);
            } else {
                problems.invalid(at, version, "duplicate version");
            }
        });
        Check.invalidIf(!versions.contains("v1") && !versions.contains("v1beta1"), webhook, field, path, problems,
                "must include at least one of v1, v1beta1");
    }

    /** Validates a webhook's {@code clientConfig}. */
    public static void clientConfig(JsonNode config, FieldPath path, Problems problems) {
        if (Tree.has(config, "url") == Tree.has(config, "service")) {
            problems.required(path, "exactly one of url or service is required");
        } else if (config.get("service") instanceof ObjectNode service) {
            FieldPath at = path.field("service");
            Check.required(service, "name", at, problems);
            Check.required(service, "namespace", at, problems);
            Check.within(service, "port", 1, 65_535, at, problems);
            String target = Tree.text(service, "path");
            if (target.length() > 1 || !target.matches("/?")) {
                Check.invalidIf(!target.startsWith("/"), service, "path", at, problems, "must start with a '/'");
                for (String step : target.replaceAll("^/|/$", "").split("/", -1)) {
                    Check.invalidIf(!NameFormats.dnsSubdomain(step).isEmpty(), service, "path", at, problems,
                            "each segment must be a lowercase RFC 1123 subdomain");
                }
            }
        } else {
            url(Tree.text(config, "url"), path.field("url"), problems);
        }
    }

    /** The URL is not shown: it may hold a password. */
    private static void url(String text, FieldPath path, Problems problems) {
        try {
            URI url = new URI(text);
            if (!"https".equalsIgnoreCase(url.getScheme())) {
                problems.invalid(path, String.valueOf(url.getScheme()),
                        "'https' is the only allowed URL scheme; desired format: https://host[/path]");
            } else if (url.getRawAuthority() == null || url.getRawAuthority().contains("@") || url.getRawQuery() != null
                    || url.getRawFragment() != null) {
                problems.invalid(path, "", "must have a host, and no user information, query or fragment");
            }
        } catch (URISyntaxException e) {
            problems.invalid(path, "",
                    "url must be a valid URL: " + e.getReason() + "; desired format: https://host[/path]");
        }
    }

    static void admissionPolicy(ObjectNode policy, Problems problems) {
        ObjectNode spec = Tree.view(policy, "spec");
        Check.oneOfIfGiven(spec, "failurePolicy", SPEC, problems, FAILURE_POLICIES);
        if (Tree.list(spec, "validations").isEmpty() && Tree.list(spec, "auditAnnotations").isEmpty()) {
            for (String field : List.of("validations", "auditAnnotations")) {
                problems.required(SPEC.field(field), "validations or auditAnnotations must contain at least one item");
            }
        }
        if (spec.get("matchConstraints") instanceof ObjectNode constraints) {
            Check.notEmpty(constraints, "resourceRules", SPEC.field("matchConstraints"), problems);
            resources(constraints, SPEC.field("matchConstraints"), problems);
        } else {
            problems.required(SPEC.field("matchConstraints"), "");
        }
        ExpressionRules.policy(spec, SPEC, problems);
    }

    static void admissionPolicyBinding(ObjectNode binding, Problems problems) {
        ObjectNode spec = Tree.view(binding, "spec");
        Check.format(spec, "policyName", SPEC, problems, NameFormats::dnsSubdomain);
        if (spec.get("paramRef") instanceof ObjectNode reference) {
            ExpressionRules.parameters(reference, SPEC.field("paramRef"), problems);
        }
        resources(spec.path("matchResources"), SPEC.field("matchResources"), problems);
        Check.notEmpty(spec, "validationActions", SPEC, problems);
        Check.distinct(spec, "validationActions", SPEC, problems);
        Check.each(spec, "validationActions", SPEC, (action, path) -> {
            if (!ACTIONS.contains(action.asText())) {
                problems.notSupported(path, action, ACTIONS);
            }
        });
        Check.invalidIf(Tree.texts(spec, "validationActions").containsAll(List.of("Deny", "Warn")), spec,
                "validationActions",
                SPEC, problems,
                "must not contain both Deny and Warn (repeating the same validation failure information "
                        + "in the API response and headers serves no purpose)");
    }

    private static void resources(JsonNode match, FieldPath path, Problems problems) {
        matching(match, path, problems);
        for (String list : List.of("resourceRules", "excludeResourceRules")) {
            Check.each(match, list, path, (rule, at) -> {
                Check.each(rule, "resourceNames", at,
                        (name, here) -> Check.format(name.asText(), here, problems, NameFormats::pathSegment));
                Check.distinct(rule, "resourceNames", at, problems);
                rule(rule, at, problems);
            });
        }
    }

    private static void matching(JsonNode match, FieldPath path, Problems problems) {
        Check.oneOfIfGiven(match, "matchPolicy", path, problems, List.of("Equivalent", "Exact"));
        SelectorRules.labelSelector(Tree.view(match, "namespaceSelector"), path.field("namespaceSelector"), problems);
        SelectorRules.labelSelector(Tree.view(match, "objectSelector"), path.field("objectSelector"), problems);
    }

    private static void rule(JsonNode rule, FieldPath path, Problems problems) {
        for (String field : List.of("operations", "apiGroups", "apiVersions")) {
            Check.wildcardAlone(rule, field, path, problems);
        }
        Check.each(rule, "operations", path, (operation, at) -> {
            if (!OPERATIONS.contains(operation.asText())) {
                problems.notSupported(at, operation, OPERATIONS);
            }
        });
        for (String field : List.of("apiVersions", "resources")) {
            Check.each(rule, field, path, (item, at) -> {
                if (item.asText().isEmpty()) {
                    problems.required(at, "");
                }
            });
        }
        Check.oneOfIfGiven(rule, "scope", path, problems, List.of("*", "Cluster", "Namespaced"));
        Check.notEmpty(rule, "resources", path, problems);
        List<String> resources = Tree.texts(rule, "resources");
        for (int i = 0; i < resources.size(); i++) {
            String[] parts = resources.get(i).split("/", 2);
            List<String> earlier = resources.subList(0, i);
            if (parts.length == 2 && (earlier.contains(parts[0] + "/*") || earlier.contains("*/" + parts[1]))) {
                problems.invalid(path.field("resources").index(i), resources.get(i),
                        "is covered by a wildcard before it");
            }
        }
        boolean plain = resources.stream().anyMatch(name -> !name.contains("/") && !name.equals("*"));
        Check.invalidIf((resources.contains("*/*") && resources.size() > 1)
                || (plain && resources.stream().filter(name -> !name.contains("/")).toList().getLast()
                        .equals("*") != resources.contains("*")),
                rule, "resources", path, problems,
                "if a wildcard is present, must not specify the resources that it covers");
    }
}
