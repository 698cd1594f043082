package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.selector.LabelMatch;
import dev.highlander.cron.CronSchedule;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates Jobs and CronJobs, and generates a Job's selector. */
final class JobRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final List<String> NUMBERS = List.of("parallelism", "completions", "activeDeadlineSeconds",
            "backoffLimit",
            "ttlSecondsAfterFinished", "backoffLimitPerIndex", "maxFailedIndexes");
    private static final List<String> COMPLETION_MODES = List.of("Indexed", "NonIndexed");
    private static final List<String> CONCURRENCY = List.of("Allow", "Forbid", "Replace");
    private static final int LONGEST_CRON_JOB_NAME = 52;

    private static final int MAX_INDEXES = 100_000;
    private static final int MAX_RULES = 20;

    /** In the time zone database, but in Java only among {@link ZoneId#SHORT_IDS}. */
    private static final List<String> FIXED_ZONES = List.of("EST", "MST", "HST");

    private JobRules() {}

    /** Generates the selector and pod labels from the Job's UID, unless {@code manualSelector} is set. */
    static void created(ObjectNode job) {
        ObjectNode spec = Tree.make(job, "spec");
        job.putObject("status");
        ObjectNode metadata = Tree.make(job, "metadata");
        String uid = Tree.text(metadata, "uid");
        if (Tree.flag(spec, "manualSelector") || uid.isEmpty()) {
            return;
        }
        String name = Tree.text(metadata, "name");
        ObjectNode template = Tree.make(spec, "template");
        ObjectNode pods = Tree.make(template, "metadata");
        // If the Job's labels were defaulted from its template, keep the two equal.
        boolean shared = Tree.view(metadata, "labels").isEmpty()
                || Tree.same(metadata.get("labels"), pods.get("labels"));
        for (ObjectNode labelled : shared ? List.of(metadata, pods) : List.of(pods)) {
            ObjectNode labels = Tree.make(labelled, "labels");
            Tree.orText(labels, "batch.kubernetes.io/controller-uid", uid);
            Tree.orText(labels, "batch.kubernetes.io/job-name", name);
            Tree.orText(labels, "controller-uid", uid);
            Tree.orText(labels, "job-name", name);
        }
        Tree.orText(Tree.make(Tree.make(spec, "selector"), "matchLabels"), "batch.kubernetes.io/controller-uid", uid);
    }

    static void job(ObjectNode job, Problems problems) {
        ObjectNode spec = Tree.view(job, "spec");
        ObjectNode selector = Tree.object(spec, "selector");
        jobSpec(spec, SPEC, problems);
        if (selector == null) {
            problems.required(SPEC.field("selector"), "");
        } else if (!Tree.flag(spec, "manualSelector")) {
            generatedLabels(job, selector, problems);
        }
        boolean usable = selector == null || SelectorRules.isValid(selector, SPEC.field("selector"), problems);
        if (Tree.text(spec, "completionMode").equals("Indexed") && Tree.number(spec, "completions") > 0) {
            String host = job.at("/metadata/name").asText() + "-" + (Tree.number(spec, "completions") - 1);
            Check.invalidIf(!NameFormats.dnsLabel(host).isEmpty(), job.path("metadata"), "name",
                    FieldPath.of("metadata"), problems,
                    "will not able to create pod with invalid DNS label: " + host);
        }
        ObjectNode labels = Tree.view(Tree.view(Tree.view(spec, "template"), "metadata"), "labels");
        if (usable && (selector == null || !LabelMatch.matches(selector, labels))) {
            problems.invalid(SPEC.field("template").field("metadata").field("labels"), labels,
                    "`selector` does not match template `labels`");
        }
    }

    /**
     * Without {@code manualSelector}, the template must have the generated labels, and the selector must match them.
     */
    private static void generatedLabels(ObjectNode job, ObjectNode selector, Problems problems) {
        JsonNode labels = job.at("/spec/template/metadata/labels");
        ObjectNode generated = job.objectNode();
        for (String prefix : List.of("", "batch.kubernetes.io/")) {
            generated.put(prefix + "controller-uid", job.at("/metadata/uid").asText())
                    .put(prefix + "job-name", job.at("/metadata/name").asText());
        }
        generated.forEachEntry((key, value) -> {
            FieldPath path = SPEC.field("template").field("metadata").field("labels").key(key);
            if (!labels.has(key)) {
                problems.required(path, "must be '" + value.asText() + "'");
            } else if (!labels.path(key).equals(value)) {
                problems.invalid(path, labels.path(key), "must be '" + value.asText() + "'");
            }
        });
        if (!LabelMatch.matches(selector, generated)) {
            problems.invalid(SPEC.field("selector"), selector,
                    "`selector` not auto-generated; set manualSelector to choose it");
        }
    }

    static void jobChange(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        boolean grows = Tree.text(now, "completionMode").equals("Indexed")
                && Tree.number(now, "completions") == Tree.number(now, "parallelism");
        if (!grows) {
            Check.unchanged(now, before, "completions", SPEC, problems);
        }
        Check.unchanged(now, before, "selector", SPEC, problems);
        boolean unstarted = Tree.flag(before, "suspend") && !Tree.has(Tree.view(old, "status"), "startTime");
        if (!unstarted || !withoutScheduling(now).equals(withoutScheduling(before))
                || !PodUpdateRules.sameButNodeAffinity(now.at("/template/spec"), before.at("/template/spec"))) {
            Check.unchanged(now, before, "template", SPEC, problems);
        }
        for (String field : List.of("completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy",
                "successPolicy")) {
            Check.unchanged(now, before, field, SPEC, problems);
        }
    }

    /** Returns the pod template without the fields that are mutable until a suspended Job first starts. */
    private static ObjectNode withoutScheduling(ObjectNode spec) {
        ObjectNode template = Tree.view(spec, "template").deepCopy();
        Tree.make(template, "metadata").remove(List.of("labels", "annotations"));
        Tree.make(template, "spec").remove(List.of("affinity", "nodeSelector", "tolerations", "schedulingGates"));
        return template;
    }

    static void cronJob(ObjectNode cronJob, Problems problems) {
        ObjectNode spec = Tree.view(cronJob, "spec");
        String name = Tree.text(Tree.view(cronJob, "metadata"), "name");
        String schedule = Tree.text(spec, "schedule");
        if (schedule.isEmpty()) {
            problems.required(SPEC.field("schedule"), "");
        } else {
            schedule(schedule, problems);
        }
        if (Tree.has(spec, "timeZone")) {
            timeZone(Tree.text(spec, "timeZone"), problems);
        }
        Check.notNegative(spec, "startingDeadlineSeconds", SPEC, problems);
        Check.oneOf(spec, "concurrencyPolicy", SPEC, problems, CONCURRENCY);
        FieldPath template = SPEC.field("jobTemplate");
        jobSpec(Tree.view(Tree.view(spec, "jobTemplate"), "spec"), template.field("spec"), problems);
        JsonNode job = spec.path("jobTemplate").path("spec");
        Check.invalidIf(job.has("selector"), job, "selector", template.field("spec"), problems,
                "`selector` will be auto-generated");
        if (Tree.flag(job, "manualSelector")) {
            problems.notSupported(template.field("spec").field("manualSelector"), job.path("manualSelector"),
                    List.of("nil", "false"));
        }
        Check.notNegative(spec, "successfulJobsHistoryLimit", SPEC, problems);
        Check.notNegative(spec, "failedJobsHistoryLimit", SPEC, problems);
        if (name.length() > LONGEST_CRON_JOB_NAME) {
            problems.invalid(FieldPath.of("metadata", "name"), name,
                    "must be no more than " + LONGEST_CRON_JOB_NAME + " characters");
        }
    }

    private static void jobSpec(ObjectNode spec, FieldPath path, Problems problems) {
        for (String field : NUMBERS) {
            Check.notNegative(spec, field, path, problems);
        }
        Check.oneOfIfGiven(spec, "completionMode", path, problems, COMPLETION_MODES);
        indexes(spec, path, problems);
        Check.formatIfPresent(spec, "managedBy", path, problems, NameFormats::domainPrefixedPath);
        Check.atMostBytes(spec, "managedBy", 63, path, problems);
        Check.oneOfIfGiven(spec, "podReplacementPolicy", path, problems,
                Tree.has(spec, "podFailurePolicy") ? List.of("Failed") : List.of("Failed", "TerminatingOrFailed"));
        ObjectNode template = Tree.view(spec, "template");
        PodSpecRules.template(template, path.field("template"), problems);
        String restart = Tree.text(Tree.view(template, "spec"), "restartPolicy");
        FieldPath here = path.field("template").field("spec").field("restartPolicy");
        if (restart.equals("Always")) {
            problems.required(here, "valid values: \"OnFailure\", \"Never\"");
        } else if (Tree.has(spec, "podFailurePolicy") && !restart.equals("Never")) {
            problems.invalid(here, restart, "only \"Never\" is supported when podFailurePolicy is specified");
        }
        Check.atMostItems(spec.path("podFailurePolicy"), "rules", MAX_RULES, path.field("podFailurePolicy"), problems);
        Check.each(spec.path("podFailurePolicy"), "rules", path.field("podFailurePolicy"),
                (rule, at) -> failureRule(rule, spec, at, problems));
    }

    private static void indexes(ObjectNode spec, FieldPath path, Problems problems) {
        if (Tree.has(spec, "maxFailedIndexes") && !Tree.has(spec, "backoffLimitPerIndex")) {
            problems.required(path.field("backoffLimitPerIndex"), "when maxFailedIndexes is specified");
        }
        if (!Tree.text(spec, "completionMode").equals("Indexed")) {
            for (String field : List.of("backoffLimitPerIndex", "maxFailedIndexes", "successPolicy")) {
                Check.invalidIf(Tree.has(spec, field), spec, field, path, problems, "requires indexed completion mode");
            }
            return;
        }
        long completions = Tree.number(spec, "completions");
        if (!Tree.has(spec, "completions")) {
            problems.required(path.field("completions"), "when completion mode is Indexed");
        } else {
            Check.invalidIf(Tree.number(spec, "maxFailedIndexes") > Math.max(completions, 0), spec, "maxFailedIndexes",
                    path, problems,
                    "must be less than or equal to completions");
        }
        boolean many = completions > MAX_INDEXES && Tree.has(spec, "backoffLimitPerIndex");
        int limit = many ? MAX_INDEXES / 10 : MAX_INDEXES;
        for (String field : List.of("parallelism", "maxFailedIndexes")) {
            Check.invalidIf(Tree.number(spec, field) > limit, spec, field, path, problems,
                    "must be less than or equal to " + limit + " when completion mode is Indexed");
        }
        if (many && !Tree.has(spec, "maxFailedIndexes")) {
            problems.required(path.field("maxFailedIndexes"),
                    "must be specified when completions is above " + MAX_INDEXES);
        }
        if (spec.get("successPolicy") instanceof ObjectNode policy) {
            FieldPath at = path.field("successPolicy");
            Check.notEmpty(policy, "rules", at, problems);
            Check.atMostItems(policy, "rules", MAX_RULES, at, problems);
            Check.each(policy, "rules", at, (rule, here) -> successRule(rule, completions, here, problems));
        }
    }

    private static void successRule(JsonNode rule, long completions, FieldPath path, Problems problems) {
        if (rule.isEmpty()) {
            problems.required(path, "at least one of succeededCount or succeededIndexes must be specified");
        }
        long named = rule.has("succeededIndexes")
                ? countIndexes(Tree.text(rule, "succeededIndexes"), completions)
                : completions;
        Check.invalidIf(named < 0 && rule.has("succeededIndexes"), rule, "succeededIndexes", path, problems,
                "must be increasing indexes or ranges below completions, as in 1,3-5");
        Check.notNegative(rule, "succeededCount", path, problems);
        Check.invalidIf(Tree.number(rule, "succeededCount") > Math.max(named, 0), rule, "succeededCount", path,
                problems,
                "must be less than or equal to completions and to the number of succeededIndexes");
    }

    /** How many indexes a text such as {@code 1,3-5} names, or -1 if it is malformed. */
    private static long countIndexes(String text, long completions) {
        long count = 0;
        long last = -1;
        for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            if (!range.matches("\\d{1,10}(-\\d{1,10})?")) {
                return -1;
            }
            int dash = range.indexOf('-');
            long to = Long.parseLong(range.substring(dash + 1));
            long from = dash < 0 ? to : Long.parseLong(range.substring(0, dash));
            if (from <= last || to >= completions || (dash >= 0 && to <= from)) {
                return -1;
            }
            count += to - from + 1;
            last = to;
        }
        return count;
    }

    private static void failureRule(JsonNode rule, ObjectNode spec, FieldPath path, Problems problems) {
        Check.oneOf(rule, "action", path, problems, List.of("Count", "FailIndex", "FailJob", "Ignore"));
        Check.invalidIf(Tree.text(rule, "action").equals("FailIndex") && !Tree.has(spec, "backoffLimitPerIndex"), rule,
                "action", path, problems, "requires the backoffLimitPerIndex to be set");
        if (rule.get("onExitCodes") instanceof ObjectNode codes) {
            exitCodes(codes, spec.at("/template/spec"), path.field("onExitCodes"), problems);
        }
        Check.atMostItems(rule, "onPodConditions", MAX_RULES, path, problems);
        Check.each(rule, "onPodConditions", path, (pattern, at) -> {
            Check.format(Tree.text(pattern, "type"), at.field("type"), problems, NameFormats::qualifiedName);
            Check.oneOf(pattern, "status", at, problems, List.of("False", "True", "Unknown"));
        });
        boolean conditions = !Tree.list(rule, "onPodConditions").isEmpty();
        if (conditions == Tree.has(rule, "onExitCodes")) {
            problems.invalid(path, rule, conditions
                    ? "specifying both OnExitCodes and OnPodConditions is not supported"
                    : "specifying one of OnExitCodes and OnPodConditions is required");
        }
    }

    private static void exitCodes(ObjectNode codes, JsonNode pod, FieldPath path, Problems problems) {
        Check.oneOf(codes, "operator", path, problems, List.of("In", "NotIn"));
        Check.invalidIf(
                codes.has("containerName")
                        && ContainerRules.all(pod).noneMatch(c -> c.path("name").equals(codes.get("containerName"))),
                codes, "containerName", path, problems,
                "must be one of the container or initContainer names in the pod template");
        List<Integer> values = Tree.list(codes, "values").valueStream().map(JsonNode::intValue).toList();
        Check.invalidIf(values.isEmpty(), codes, "values", path, problems, "at least one value is required");
        Check.atMostItems(codes, "values", 255, path, problems);
        Check.invalidIf(!values.equals(values.stream().sorted().toList()), codes, "values", path, problems,
                "must be ordered");
        Set<Integer> seen = new HashSet<>();
        Check.each(codes, "values", path, (value, at) -> {
            if (value.intValue() == 0 && Tree.text(codes, "operator").equals("In")) {
                problems.invalid(at, value, "must not be 0 for the In operator");
            }
            if (!seen.add(value.intValue())) {
                problems.duplicate(at, value);
            }
        });
    }

    private static void schedule(String schedule, Problems problems) {
        FieldPath path = SPEC.field("schedule");
        if (schedule.contains("TZ")) {
            problems.invalid(path, schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
            return;
        }
        try {
            CronSchedule.parse(schedule);
        } catch (IllegalArgumentException e) {
            problems.invalid(path, schedule, String.valueOf(e.getMessage()));
        }
    }

    private static void timeZone(String zone, Problems problems) {
        FieldPath path = SPEC.field("timeZone");
        if (zone.isEmpty()) {
            problems.invalid(path, zone, "timeZone must be nil or non-empty string");
        } else if (zone.equalsIgnoreCase("Local")) {
            problems.invalid(path, zone,
                    "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
        } else if (zone.startsWith("SystemV/")
                || !(ZoneId.getAvailableZoneIds().contains(zone) || FIXED_ZONES.contains(zone))) {
            problems.invalid(path, zone, "unknown time zone " + zone);
        }
    }
}
