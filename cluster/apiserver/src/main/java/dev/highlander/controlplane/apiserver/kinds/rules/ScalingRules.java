package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Validates PodDisruptionBudgets, HorizontalPodAutoscalers, ResourceQuotas and LimitRanges. */
final class ScalingRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final Map<String, String> METRIC_FIELDS = Map.of("Object", "object", "Pods", "pods", "Resource",
            "resource",
            "ContainerResource", "containerResource", "External", "external");
    private static final List<String> METRIC_TYPES = List.of("ContainerResource", "External", "Object", "Pods",
            "Resource");
    private static final List<String> SCOPES = List.of("BestEffort", "CrossNamespacePodAffinity", "NotBestEffort",
            "NotTerminating", "PriorityClass", "Terminating", "VolumeAttributesClass");
    private static final List<String> DEFAULTS = List.of("default", "defaultRequest");

    private ScalingRules() {}

    static void budget(ObjectNode budget, Problems problems) {
        ObjectNode spec = Tree.view(budget, "spec");
        if (Tree.has(spec, "minAvailable") && Tree.has(spec, "maxUnavailable")) {
            problems.invalid(SPEC, spec, "minAvailable and maxUnavailable cannot be both set");
        }
        for (String field : List.of("minAvailable", "maxUnavailable")) {
            if (WorkloadRules.countOrPercent(spec, field, SPEC, problems)
                    && spec.path(field).isTextual() && WorkloadRules.percent(spec.path(field)) > 100) {
                problems.invalid(SPEC.field(field), spec.path(field), "must not be greater than 100%");
            }
        }
        SelectorRules.labelSelector(Tree.view(spec, "selector"), SPEC.field("selector"), problems);
        Check.oneOfIfGiven(spec, "unhealthyPodEvictionPolicy", SPEC, problems,
                List.of("AlwaysAllow", "IfHealthyBudget"));
    }

    static void autoscaler(ObjectNode autoscaler, Problems problems) {
        ObjectNode spec = Tree.view(autoscaler, "spec");
        long most = Tree.number(spec, "maxReplicas");
        Check.atLeast(spec, "minReplicas", 1, SPEC, problems, "must be greater than or equal to 1");
        if (most < 1) {
            problems.invalid(SPEC.field("maxReplicas"), spec.path("maxReplicas"), "must be greater than 0");
        }
        if (Tree.has(spec, "minReplicas") && most < Tree.number(spec, "minReplicas")) {
            problems.invalid(SPEC.field("maxReplicas"), spec.path("maxReplicas"),
                    "must be greater than or equal to `minReplicas`");
        }
        ObjectNode target = Tree.view(spec, "scaleTargetRef");
        reference(target, SPEC.field("scaleTargetRef"), problems);
        Check.invalidIf(
                !Tree.text(target, "kind").equals("ReplicationController")
                        && Tree.text(target, "apiVersion").indexOf('/') < 1,
                target, "apiVersion", SPEC.field("scaleTargetRef"), problems, "apiVersion must specify API group");
        ArrayNode metrics = Tree.list(spec, "metrics");
        for (int i = 0; i < metrics.size(); i++) {
            metric(metrics.get(i), SPEC.field("metrics").index(i), problems);
        }
        for (String direction : List.of("scaleUp", "scaleDown")) {
            behavior(Tree.view(Tree.view(spec, "behavior"), direction), SPEC.field("behavior").field(direction),
                    problems);
        }
    }

    static void autoscalerV1(ObjectNode autoscaler, Problems problems) {
        autoscaler(AutoscalerConversion.toV2(autoscaler), problems);
    }

    static void quota(ObjectNode quota, Problems problems) {
        ObjectNode spec = Tree.view(quota, "spec");
        Tree.view(spec, "hard").forEachEntry((name, amount) -> {
            FieldPath path = SPEC.field("hard").key(name);
            ResourceRules.resourceName(name, path, problems);
            if (name.equals("storage")) {
                problems.invalid(path, name, "must be a standard resource for quota");
            }
            ResourceRules.amount(name, amount, path, problems);
        });
        scopes(Tree.texts(spec, "scopes"), spec, SPEC.field("scopes"), problems);
        ArrayNode expressions = Tree.list(spec.path("scopeSelector"), "matchExpressions");
        FieldPath path = SPEC.field("scopeSelector").field("matchExpressions");
        scopes(expressions.findValuesAsText("scopeName"), spec, path, problems);
        for (JsonNode expression : expressions) {
            String operator = Tree.text(expression, "operator");
            Check.invalidIf(
                    !operator.matches(Tree.text(expression, "scopeName").matches("PriorityClass|VolumeAttributesClass")
                            ? "In|NotIn|Exists|DoesNotExist"
                            : "Exists"),
                    expression, "operator", path, problems,
                    "must be Exists, or for a class also In, NotIn or DoesNotExist");
            if (operator.matches("In|NotIn")) {
                Check.notEmpty(expression, "values", path, problems);
            } else {
                Check.invalidIf(operator.matches("Exists|DoesNotExist") && expression.has("values"), expression,
                        "values", path, problems,
                        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
            }
        }
    }

    private static void scopes(List<String> scopes, ObjectNode spec, FieldPath path, Problems problems) {
        for (String scope : scopes) {
            if (!SCOPES.contains(scope)) {
                problems.invalid(path, scope, "unsupported scope");
                continue;
            }
            String resources = switch (scope) {
                case "BestEffort" -> "pods";
                case "VolumeAttributesClass" -> "persistentvolumeclaims|requests\\.storage";
                default -> "pods|((requests|limits)\\.)?(cpu|memory)";
            };
            Tree.view(spec, "hard").fieldNames().forEachRemaining(name -> {
                if (!name.contains("/") && !name.matches(resources)) {
                    problems.invalid(path, scope, "unsupported scope applied to resource");
                }
            });
        }
        if (scopes.stream().anyMatch(scope -> scopes.contains("Not" + scope))) {
            problems.invalid(path, String.join(", ", scopes), "conflicting scopes");
        }
    }

    static void quotaChange(ObjectNode updated, ObjectNode old, Problems problems) {
        Check.unchanged(Tree.view(updated, "spec"), Tree.view(old, "spec"), "scopes", SPEC, problems);
    }

    static void limitRange(ObjectNode range, Problems problems) {
        ArrayNode limits = Tree.list(Tree.view(range, "spec"), "limits");
        List<String> types = new ArrayList<>();
        for (int i = 0; i < limits.size(); i++) {
            JsonNode limit = limits.get(i);
            FieldPath path = SPEC.field("limits").index(i);
            String type = Tree.text(limit, "type");
            Check.format(type, path.field("type"), problems, NameFormats::qualifiedName);
            if (types.contains(type)) {
                problems.duplicate(path.field("type"), limit.path("type"));
            }
            types.add(type);
            if (type.equals("Pod")) {
                for (String field : DEFAULTS) {
                    if (!Tree.view(limit, field).isEmpty()) {
                        problems.forbidden(path.field(field), "may not be specified when `type` is 'Pod'");
                    }
                }
            }
            Check.invalidIf(!type.contains("/") && !type.matches("Pod|Container|PersistentVolumeClaim"), limit, "type",
                    path, problems,
                    "must be a standard limit type or fully qualified");
            if (type.equals("PersistentVolumeClaim") && !limit.path("min").has("storage")
                    && !limit.path("max").has("storage")) {
                problems.required(path.field("limits"),
                        "either minimum or maximum storage value is required, but neither was provided");
            }
            for (String list : List.of("max", "min", "default", "defaultRequest", "maxLimitRequestRatio")) {
                Tree.view(limit, list).fieldNames().forEachRemaining(name -> {
                    if (type.equals("Pod") || type.equals("Container")) {
                        ResourceRules.containerResource(name, path.field(list).key(name), problems);
                    } else {
                        ResourceRules.resourceName(name, path.field(list).key(name), problems);
                    }
                });
            }
            ordered(limit, "min", "max", "min", path, problems);
            ordered(limit, "min", "defaultRequest", "defaultRequest", path, problems);
            ordered(limit, "defaultRequest", "max", "defaultRequest", path, problems);
            ordered(limit, "defaultRequest", "default", "defaultRequest", path, problems);
            ordered(limit, "min", "default", "default", path, problems);
            ordered(limit, "default", "max", "default", path, problems);
            ratios(limit, path, problems);
        }
    }

    private static void ratios(JsonNode limit, FieldPath path, Problems problems) {
        Tree.view(limit, "maxLimitRequestRatio").forEachEntry((name, value) -> {
            double ratio = amount(value);
            JsonNode min = limit.path("min").get(name);
            JsonNode max = limit.path("max").get(name);
            if (ratio < 1 || (min != null && max != null && ratio > amount(max) / amount(min))) {
                problems.invalid(path.field("maxLimitRequestRatio").key(name), value, "must be between 1 and max/min");
            }
        });
        Tree.view(limit, "defaultRequest").forEachEntry((name, request) -> {
            JsonNode other = limit.path("default").get(name);
            if (!ResourceRules.overcommits(name) && other != null && amount(other) != amount(request)) {
                problems.invalid(path.field("defaultRequest").key(name), request,
                        "must equal the default value " + other.asText());
            }
        });
    }

    private static double amount(JsonNode quantity) {
        return Quantity.parse(quantity.asText()).amount().doubleValue();
    }

    private static void ordered(JsonNode limit, String small, String large, String blamed, FieldPath path,
            Problems problems) {
        ObjectNode bounds = Tree.view(limit, large);
        for (Map.Entry<String, JsonNode> amount : Tree.view(limit, small).properties()) {
            JsonNode bound = bounds.get(amount.getKey());
            if (bound != null && Quantity.parse(amount.getValue().asText())
                    .compareTo(Quantity.parse(bound.asText())) > 0) {
                problems.invalid(path.field(blamed).key(amount.getKey()), amount.getValue().asText(),
                        small + " value " + amount.getValue().asText() + " is greater than " + large + " value "
                                + bound.asText());
            }
        }
    }

    private static void reference(ObjectNode reference, FieldPath path, Problems problems) {
        Check.format(reference, "kind", path, problems, NameFormats::pathSegment);
        Check.format(reference, "name", path, problems, NameFormats::pathSegment);
        Check.invalidIf(Tree.text(reference, "apiVersion").split("/", -1).length > 2, reference, "apiVersion", path,
                problems, "must be GROUP/VERSION");
    }

    private static void metric(JsonNode metric, FieldPath path, Problems problems) {
        Check.required(metric, "type", path, problems);
        Check.oneOfIfGiven(metric, "type", path, problems, METRIC_TYPES);
        String wanted = METRIC_FIELDS.getOrDefault(Tree.text(metric, "type"), "");
        List<String> given = Stream.of("object", "external", "pods", "resource", "containerResource")
                .filter(metric::has).toList();
        if (!given.isEmpty()) {
            metricSource(given.getFirst(), metric.path(given.getFirst()), path.field(given.getFirst()), problems);
        }
        if (!wanted.isEmpty() && !given.contains(wanted)) {
            problems.required(path.field(wanted), "must populate information for the given metric source");
        }
        given.stream().filter(field -> given.size() > 1 && !field.equals(wanted))
                .forEach(field -> problems.forbidden(path.field(field), "must populate the given metric source only"));
    }

    private static void metricSource(String type, JsonNode source, FieldPath path, Problems problems) {
        boolean resource = type.equals("resource") || type.equals("containerResource");
        if (!resource) {
            Check.format(Tree.view(source, "metric"), "name", path.field("metric"), problems, NameFormats::pathSegment);
        } else if (Check.required(source, "name", path, problems) && type.equals("containerResource")) {
            ResourceRules.containerResource(Tree.text(source, "name"), path.field("name"), problems);
        }
        if (type.equals("containerResource")) {
            Check.format(source, "container", path, problems, NameFormats::dnsLabel);
        } else if (type.equals("object")) {
            reference(Tree.view(source, "describedObject"), path.field("describedObject"), problems);
        }
        ObjectNode target = Tree.view(source, "target");
        FieldPath here = path.field("target");
        Check.required(target, "type", here, problems);
        Check.invalidIf(!Tree.text(target, "type").matches("Utilization|Value|AverageValue"), target, "type", here,
                problems,
                "must be either Utilization, Value, or AverageValue");
        for (String field : List.of("value", "averageValue")) {
            Check.invalidIf(target.has(field) && amount(target.path(field)) <= 0, target, field, here, problems,
                    "must be positive");
        }
        Check.atLeast(target, "averageUtilization", 1, here, problems, "must be greater than 0");
        String other = resource ? "averageUtilization" : type.equals("pods") ? "averageValue" : "value";
        if (!target.has("averageValue") && !target.has(other)) {
            problems.required(here.field(resource ? other : "averageValue"), "must set a target value");
        } else if (target.has("averageValue") && target.has(other) && (resource || type.equals("external"))) {
            problems.forbidden(here.field(resource ? "averageValue" : other),
                    "may not set both averageValue and " + other);
        }
    }

    private static void behavior(ObjectNode rules, FieldPath path, Problems problems) {
        Check.within(rules, "stabilizationWindowSeconds", 0, 3600, path, problems);
        Check.oneOfIfGiven(rules, "selectPolicy", path, problems, List.of("Disabled", "Max", "Min"));
        ArrayNode policies = Tree.list(rules, "policies");
        for (int i = 0; i < policies.size(); i++) {
            FieldPath here = path.field("policies").index(i);
            Check.oneOfIfGiven(policies.get(i), "type", here, problems, List.of("Percent", "Pods"));
            Check.atLeast(policies.get(i), "value", 1, here, problems, "must be greater than zero");
            Check.within(policies.get(i), "periodSeconds", 1, 1800, here, problems);
        }
    }
}
