package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.Map;

/** Validates FlowSchemas and PriorityLevelConfigurations. */
final class FlowRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final Map<String, String> SUBJECTS = Map.of("User", "user", "Group", "group", "ServiceAccount",
            "serviceAccount");
    private static final List<String> VERBS = List.of("*", "create", "delete", "deletecollection", "get", "list",
            "patch",
            "proxy", "update", "watch");

    private FlowRules() {}

    static void flowSchema(ObjectNode schema, Problems problems) {
        ObjectNode spec = Tree.view(schema, "spec");
        Check.within(spec, "matchingPrecedence", isExempt(schema) ? 1 : 2, 10_000, SPEC, problems);
        Check.format(Tree.view(spec, "priorityLevelConfiguration"), "name", SPEC.field("priorityLevelConfiguration"),
                problems,
                NameFormats::dnsSubdomain);
        Check.oneOfIfGiven(spec.path("distinguisherMethod"), "type", SPEC.field("distinguisherMethod"), problems,
                List.of("ByNamespace", "ByUser"));
        Check.each(spec, "rules", SPEC, (rule, path) -> {
            Check.notEmpty(rule, "subjects", path, problems);
            Check.each(rule, "subjects", path, (subject, at) -> subject(subject, at, problems));
            if (Tree.list(rule, "resourceRules").isEmpty() && Tree.list(rule, "nonResourceRules").isEmpty()) {
                problems.required(path, "at least one of resourceRules and nonResourceRules has to be non-empty");
            }
            Check.each(rule, "resourceRules", path, (resources, at) -> resourceRule(resources, at, problems));
            Check.each(rule, "nonResourceRules", path, (urls, at) -> {
                verbs(urls, at, problems);
                Check.wildcardAlone(urls, "nonResourceURLs", at, problems);
                Check.each(urls, "nonResourceURLs", at, (url, here) -> {
                    if (!url.asText().matches("\\*|(?!.*//)(?=/)[^ *]*(/\\*)?")) {
                        problems.invalid(here, url,
                                "must be a path without white space or empty segments, and with '*' only as its last segment");
                    }
                });
            });
        });
    }

    private static void subject(JsonNode subject, FieldPath path, Problems problems) {
        if (!Check.oneOfIfGiven(subject, "kind", path, problems, List.of("Group", "ServiceAccount", "User"))) {
            return;
        }
        SUBJECTS.forEach((kind, field) -> {
            if (!kind.equals(Tree.text(subject, "kind"))) {
                Check.absent(subject, field, path, problems,
                        field + " is forbidden when subject kind is not '" + kind + "'");
            } else if (!subject.has(field)) {
                problems.required(path.field(field), field + " is required when subject kind is '" + kind + "'");
            } else if (kind.equals("ServiceAccount")) {
                Check.format(subject.path(field), "name", path.field(field), problems,
                        name -> name.equals("*") ? List.of() : NameFormats.dnsSubdomain(name));
                Check.format(subject.path(field), "namespace", path.field(field), problems, NameFormats::dnsLabel);
            } else {
                Check.required(subject.path(field), "name", path.field(field), problems);
            }
        });
    }

    private static void resourceRule(JsonNode rule, FieldPath path, Problems problems) {
        verbs(rule, path, problems);
        Check.wildcardAlone(rule, "apiGroups", path, problems);
        Check.wildcardAlone(rule, "resources", path, problems);
        if (!Tree.flag(rule, "clusterScope") || rule.has("namespaces")) {
            Check.wildcardAlone(rule, "namespaces", path, problems);
        }
        Check.each(rule, "namespaces", path, (name, at) -> Check.format(name.asText(), at, problems,
                text -> text.equals("*") ? List.of() : NameFormats.dnsLabel(text)));
    }

    private static void verbs(JsonNode rule, FieldPath path, Problems problems) {
        Check.wildcardAlone(rule, "verbs", path, problems);
        if (!VERBS.containsAll(Tree.texts(rule, "verbs"))) {
            problems.notSupported(path.field("verbs"), rule.path("verbs"), VERBS);
        }
    }

    static void priorityLevel(ObjectNode level, Problems problems) {
        ObjectNode spec = Tree.view(level, "spec");
        String type = Tree.text(spec, "type");
        Check.invalidIf(isExempt(level) != type.equals("Exempt"), spec, "type", SPEC, problems,
                "type must be 'Exempt' if and only if name is 'exempt'");
        Check.oneOfIfGiven(spec, "type", SPEC, problems, List.of("Exempt", "Limited"));
        if (type.equals("Exempt")) {
            Check.absent(spec, "limited", SPEC, problems, "must be nil if the type is not Limited");
        } else if (type.equals("Limited")) {
            Check.absent(spec, "exempt", SPEC, problems, "must be nil if the type is Limited");
            if (spec.get("limited") instanceof ObjectNode limited) {
                limited(limited, SPEC.field("limited"), problems);
            } else {
                problems.required(SPEC.field("limited"), "must not be empty when type is Limited");
            }
        }
    }

    private static void limited(ObjectNode limited, FieldPath path, Problems problems) {
        Check.notNegative(limited, "nominalConcurrencyShares", path, problems);
        Check.notNegative(limited, "borrowingLimitPercent", path, problems);
        Check.within(limited, "lendablePercent", 0, 100, path, problems);
        ObjectNode response = Tree.view(limited, "limitResponse");
        FieldPath here = path.field("limitResponse");
        Check.oneOfIfGiven(response, "type", here, problems, List.of("Queue", "Reject"));
        if (Tree.text(response, "type").equals("Reject")) {
            Check.absent(response, "queuing", here, problems, "must be nil if limited.limitResponse.type is not Queue");
        } else if (Tree.text(response, "type").equals("Queue")) {
            if (response.get("queuing") instanceof ObjectNode queuing) {
                queuing(queuing, here.field("queuing"), problems);
            } else {
                problems.required(here.field("queuing"), "must not be empty if limited.limitResponse.type is Queue");
            }
        }
    }

    private static void queuing(ObjectNode queuing, FieldPath path, Problems problems) {
        Check.atLeast(queuing, "queueLengthLimit", 1, path, problems, "must be positive");
        Check.within(queuing, "queues", 1, 10_000_000, path, problems);
        long queues = Tree.number(queuing, "queues");
        long hand = Tree.number(queuing, "handSize");
        Check.invalidIf(hand < 1 || hand > queues || Math.log((double) queues) / Math.log(2) * hand > 60, queuing,
                "handSize", path, problems,
                "must be between 1 and queues, and need no more than 60 bits of entropy to deal");
    }

    private static boolean isExempt(ObjectNode object) {
        return object.at("/metadata/name").asText().equals("exempt");
    }
}
