package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Value;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.pod.GuardedPod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Kubernetes CronJobs, as people write them or as {@code kubectl get} prints them. */
final class CronJobImporter {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Set<String> CRON_FIELDS = Set.of("schedule", "timeZone", "concurrencyPolicy", "suspend",
            "startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit");
    private static final Set<String> JOB_FIELDS = Set.of("backoffLimit", "activeDeadlineSeconds", "template");
    /** Without these, another number of pods would do the work. */
    private static final Map<String, String> SINGLE_POD = Map.of("parallelism", "1", "completions", "1",
            "completionMode", "NonIndexed");
    /** Without these, a run would be retried, judged or started by other rules. */
    private static final List<String> POLICIES = List.of("podFailurePolicy", "successPolicy", "backoffLimitPerIndex",
            "maxFailedIndexes");
    private static final String JOB_CONTROLLER = "kubernetes.io/job-controller";
    /** With these, a tool would take the new object for its own, and might prune it. */
    private static final Pattern OWNERSHIP_KEY = Pattern.compile(
            "(kubectl\\.kubernetes\\.io|meta\\.helm\\.sh|argocd\\.argoproj\\.io|\\w+\\.toolkit\\.fluxcd\\.io)/.*|app\\.kubernetes\\.io/managed-by");
    private static final Pattern ZONED_SCHEDULE = Pattern.compile("(?:CRON_)?TZ=(\\S+)\\s+(.*)");

    private final Optional<String> timeZone;
    private final ImportedJobs jobs;

    CronJobImporter(Optional<String> timeZone, ImportedJobs jobs) {
        this.timeZone = timeZone;
        this.jobs = jobs;
    }

    void read(Value object) {
        String kind = object.member("kind").map(Value::describe).orElse("document without a kind");
        if (kind.endsWith("List") && object.member("items").orElse(null) instanceof Value.Sequence list) {
            list.items().forEach(this::read);
        } else if (kind.equals("CronJob")) {
            try {
                jobs.add(object.at(), WorkloadKind.CRON_JOB, metadata(object), spec(required(object, "spec")));
            } catch (NotImportable e) {
                jobs.leaveOut(object.at(), e);
            }
        } else if (object.member("spec").flatMap(spec -> spec.member("jobTemplate")).isPresent()) {
            jobs.leaveOut(object.at(),
                    new NotImportable("this " + kind + " has a jobTemplate; expected `kind: CronJob`"));
        } else if (!object.isNull()) {
            jobs.warn(object.at(), "this " + kind + " is no CronJob, and is not in the result; keep it as it is");
        }
    }

    private static ObjectNode metadata(Value object) throws NotImportable {
        Value written = required(object, "metadata");
        if (json(written).path("labels").path(Marks.MANAGED_BY).asText().equals(Marks.MANAGER)) {
            throw new NotImportable("this CronJob belongs to a Highlander workload already");
        }
        ObjectNode metadata = NODES.objectNode().put("name", required(written, "name").describe());
        written.member("namespace").ifPresent(namespace -> metadata.put("namespace", namespace.describe()));
        for (String part : List.of("labels", "annotations")) {
            json(written).path(part).propertyStream().filter(entry -> !OWNERSHIP_KEY.matcher(entry.getKey()).matches())
                    .forEach(entry -> metadata.withObjectProperty(part).put(entry.getKey(), entry.getValue().asText()));
        }
        return metadata;
    }

    private ObjectNode spec(Value cron) throws NotImportable {
        Value jobTemplate = required(cron, "jobTemplate");
        Value job = required(jobTemplate, "spec");
        checkPods(job);
        checkPolicies(job);
        ObjectNode spec = NODES.objectNode();
        copy(cron, "spec.", CRON_FIELDS, Set.of("jobTemplate"), spec);
        spec.putIfAbsent("concurrencyPolicy", NODES.textNode("Allow"));
        Value schedule = required(cron, "schedule");
        Matcher zoned = ZONED_SCHEDULE.matcher(schedule.describe());
        if (zoned.matches()) {
            spec.put("schedule", zoned.group(2)).put("timeZone", zoned.group(1));
        } else if (!spec.has("timeZone")) {
            spec.put("timeZone", timeZone.orElse("UTC"));
            if (timeZone.isEmpty()) {
                jobs.warn(schedule.at(),
                        "the schedule has no time zone, so UTC is assumed; pass --time-zone if kube-controller-manager has another");
            }
        }
        jobTemplate.member("metadata")
                .ifPresent(metadata -> copy(metadata, "spec.jobTemplate.metadata.", Set.of(), Set.of("name"), spec));
        copy(job, "spec.jobTemplate.spec.", JOB_FIELDS, SINGLE_POD.keySet(), spec);
        if (spec.at("/template/metadata") instanceof ObjectNode pod) {
            pod.remove(List.of("name", "generateName", "namespace")); // Kubernetes ignores them
        }
        return spec;
    }

    private static void checkPods(Value job) throws NotImportable {
        for (Map.Entry<String, String> field : new TreeMap<>(SINGLE_POD).entrySet()) {
            String value = job.member(field.getKey()).map(Value::describe).orElse(field.getValue());
            if (!value.equals(field.getValue())) {
                throw new NotImportable("it has `" + field.getKey() + ": " + value
                        + "`, but a run is a single pod; keep it as a CronJob");
            }
        }
        Value pod = required(required(job, "template"), "spec");
        if (json(pod).path("initContainers").valueStream()
                .anyMatch(container -> container.path("name").asText().equals(GuardedPod.AGENT))) {
            throw new NotImportable(
                    "it has an injected guard; pass it through `highlander uninject` first, and set `guard` in the result");
        }
        if (required(pod, "containers") instanceof Value.Sequence containers && containers.items().size() > 1) {
            throw new NotImportable("its pod has " + containers.items().size()
                    + " containers, but a run ends with one of them and kills the others;"
                    + " move earlier steps to `initContainers`, and sidecars too, with `restartPolicy: Always`; or keep it as a CronJob");
        }
    }

    private static void checkPolicies(Value job) throws NotImportable {
        for (String policy : POLICIES) {
            if (job.member(policy).isPresent()) {
                throw new NotImportable("it has `" + policy
                        + "`, which a workload lacks: every failed or evicted attempt counts against"
                        + " `backoffLimit`; remove the field and choose that limit, or keep it as a CronJob");
            }
        }
        JsonNode fields = json(job);
        if (fields.path("suspend").asBoolean()
                || !fields.path("managedBy").asText(JOB_CONTROLLER).equals(JOB_CONTROLLER)) {
            throw new NotImportable(
                    "its Jobs have `suspend: true` or `managedBy`, and so wait for another controller, but a workload's runs would not;"
                            + " keep it as a CronJob");
        }
    }

    /** Copies the {@code kept} fields, and warns of all others but those that are {@code handled} elsewhere. */
    private void copy(Value from, String path, Set<String> kept, Set<String> handled, ObjectNode spec) {
        if (from instanceof Value.Mapping mapping) {
            mapping.members().forEach((name, member) -> {
                if (member.value().isNull() || handled.contains(name)) {
                    return;
                }
                if (kept.contains(name)) {
                    spec.set(name, typed(name, member.value()));
                } else {
                    jobs.warn(member.nameAt(), path + name + " is dropped, because a workload has no such field");
                }
            });
        }
    }

    /** An API server would reject a number or a boolean in quotes. */
    private static JsonNode typed(String field, Value value) {
        if (!(value instanceof Value.Scalar scalar)) {
            return json(value);
        }
        Optional<JsonNode> converted = field.equals("suspend")
                ? scalar.bool().map(NODES::booleanNode)
                : scalar.integer().map(NODES::numberNode);
        return converted.orElseGet(() -> json(value));
    }

    private static Value required(Value parent, String name) throws NotImportable {
        return parent.member(name).orElseThrow(
                () -> new NotImportable("expected the field `" + name + "` at line " + parent.at().line()));
    }

    /** Without null members, such as kubectl's {@code creationTimestamp: null}. */
    private static JsonNode json(Value value) {
        return switch (value) {
            case Value.Mapping mapping -> {
                ObjectNode object = NODES.objectNode();
                mapping.members().keySet()
                        .forEach(name -> mapping.member(name).ifPresent(member -> object.set(name, json(member))));
                yield object;
            }
            case Value.Sequence list ->
                NODES.arrayNode().addAll(list.items().stream().map(CronJobImporter::json).toList());
            case Value.Scalar scalar -> switch (scalar.look()) {
                case TEXT -> NODES.textNode(scalar.text());
                case INTEGER, DECIMAL ->
                    scalar.integer().<JsonNode>map(NODES::numberNode).or(() -> scalar.number().map(NODES::numberNode))
                            .orElseGet(() -> NODES.textNode(scalar.text()));
                case BOOLEAN -> NODES.booleanNode(scalar.bool().orElseThrow());
                case NOTHING -> NODES.nullNode();
            };
        };
    }
}
