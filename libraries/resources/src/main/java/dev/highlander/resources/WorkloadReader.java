package dev.highlander.resources;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.document.JsonDocument;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Parses and validates workloads. Config file entries and custom resources share the same records, checks and error
 * messages.
 */
public final class WorkloadReader {
    private static final String REFERENCE = "workloadCRDRef";
    private static final Set<String> REFERRING = Set.of("name", "namespace", REFERENCE);

    private WorkloadReader() {}

    /**
     * Reads an entry of a list under {@code workloads} in a config file.
     *
     * @param path the entry's field path, such as {@code workloads.processes[0]}
     * @param namespace the default namespace
     * @param problems collects validation errors
     * @return the workload; empty if it is invalid
     */
    public static Optional<Workload> fromConfig(WorkloadKind kind, Value entry, String path, String namespace,
            Problems problems) {
        if (!(entry instanceof Value.Mapping mapping)) {
            return inline(kind, entry, path, namespace, problems);
        }
        Value.Mapping fields = withoutUnusedReplicas(kind, mapping, path, problems);
        return fields.member(REFERENCE).isPresent()
                ? referring(kind, fields, path, namespace, problems)
                : inline(kind, select(fields, name -> !name.equals(REFERENCE)), path, namespace, problems);
    }

    /** The Go controller accepts {@code replicas} for every kind, and ignores it for processes and cron jobs. */
    private static Value.Mapping withoutUnusedReplicas(WorkloadKind kind, Value.Mapping entry, String path,
            Problems problems) {
        if (kind != WorkloadKind.PROCESS && kind != WorkloadKind.CRON_JOB) {
            return entry;
        }
        entry.member("replicas").filter(replicas -> !replicas.describe().equals("1"))
                .ifPresent(replicas -> problems.add(Problem.warning(replicas.at(), path + ".replicas",
                        "is ignored: this kind runs exactly once; to stop it, write `suspend: true`")));
        return select(entry, name -> !name.equals("replicas"));
    }

    private static Optional<Workload> referring(WorkloadKind kind, Value.Mapping entry, String path, String namespace,
            Problems problems) {
        return new Binder(Dialect.CONFIG_FILE, problems)
                .read(ConfigEntry.Referring.class, select(entry, REFERRING::contains), path).flatMap(read -> {
                    WorkloadKey key = key(kind, read.identity(), namespace);
                    if (!checkName(key, entry, path, problems)
                            || !checkReference(kind, read.workloadCRDRef(), entry, path, problems)) {
                        return Optional.empty();
                    }
                    Workload bare = new Workload(key, new Origin.ConfigFile(entry.at()), Optional.empty(),
                            Optional.of(read.workloadCRDRef()));
                    return REFERRING.containsAll(entry.members().keySet())
                            ? Optional.of(bare)
                            : withFallback(bare, entry, path, problems);
                });
    }

    /** Fields beside a reference are checked like any others, but are a fallback only if they describe a whole workload. */
    private static Optional<Workload> withFallback(Workload bare, Value.Mapping entry, String path, Problems problems) {
        Map<String, String> placeholders = new TreeMap<>();
        if (entry.member("template").isEmpty() && isUnset(entry, "image")) {
            placeholders.put("image", "none");
        }
        if (bare.key().kind() == WorkloadKind.CRON_JOB && isUnset(entry, "schedule")) {
            placeholders.put("schedule", "@daily");
        }
        Map<String, Value.Member> fields = new LinkedHashMap<>(entry.members());
        fields.remove(REFERENCE);
        placeholders.forEach((name, text) -> fields.put(name,
                new Value.Member(entry.at(), new Value.Scalar(entry.at(), text, Value.Look.TEXT))));
        if (!placeholders.isEmpty()) {
            problems.add(Problem.warning(entry.at(), path, "the fields beside workloadCRDRef are not used: "
                    + "as a fallback they need " + String.join(" and ", placeholders.keySet())));
        }
        return inline(bare.key().kind(), new Value.Mapping(entry.at(), fields), path, bare.key().namespace(), problems)
                .map(fallback -> placeholders.isEmpty()
                        ? new Workload(bare.key(), bare.origin(), fallback.spec(), bare.reference())
                        : bare);
    }

    private static boolean isUnset(Value entry, String field) {
        return entry.member(field).map(value -> value.describe().isEmpty()).orElse(true);
    }

    private static Value.Mapping select(Value.Mapping mapping, Predicate<String> names) {
        Map<String, Value.Member> members = new LinkedHashMap<>(mapping.members());
        members.keySet().removeIf(names.negate());
        return new Value.Mapping(mapping.at(), members);
    }

    private static Optional<Workload> inline(WorkloadKind kind, Value entry, String path, String namespace,
            Problems problems) {
        Binder binder = new Binder(Dialect.CONFIG_FILE, problems);
        Origin origin = new Origin.ConfigFile(entry.at());
        return switch (kind) {
            case PROCESS -> binder.read(ConfigEntry.SingleProcess.class, entry, path)
                    .flatMap(read -> checked(key(kind, read.identity(), namespace), origin, read.spec(), entry, path,
                            problems));
            case CRON_JOB -> binder.read(ConfigEntry.CronJob.class, entry, path)
                    .flatMap(read -> checked(key(kind, read.identity(), namespace), origin, read.spec(), entry, path,
                            problems));
            case SERVICE -> binder.read(ConfigEntry.Service.class, entry, path)
                    .flatMap(read -> checked(key(kind, read.identity(), namespace), origin, read.spec(), entry, path,
                            problems));
            case PERSISTENT -> binder.read(ConfigEntry.Persistent.class, entry, path)
                    .flatMap(read -> checked(key(kind, read.identity(), namespace), origin, read.spec(), entry, path,
                            problems));
        };
    }

    /**
     * Reads the spec of a custom resource.
     *
     * @param uid the resource's {@code metadata.uid}
     * @param generation the resource's {@code metadata.generation}
     * @param spec the resource's {@code spec}
     * @param problems collects validation errors
     * @return the workload; empty if it is invalid
     */
    public static Optional<Workload> fromResource(WorkloadKey key, String uid, long generation, JsonNode spec,
            Problems problems) {
        Origin origin = new Origin.CustomResource(key, uid, generation);
        return fromSpec(key, origin, JsonDocument.of(Location.of(origin.describe()), spec), problems);
    }

    /** Reads the spec of a custom resource from a file, so that problems name its lines. */
    public static Optional<Workload> fromManifest(WorkloadKey key, Value spec, Problems problems) {
        return fromSpec(key, new Origin.CustomResource(key, "", 0), spec, problems);
    }

    private static Optional<Workload> fromSpec(WorkloadKey key, Origin origin, Value value, Problems problems) {
        return new Binder(Dialect.CUSTOM_RESOURCE, problems).read(WorkloadSpec.type(key.kind()), value, "spec")
                .flatMap(read -> checked(key, origin, (WorkloadSpec) read, value, "spec", problems));
    }

    private static Optional<Workload> checked(WorkloadKey key, Origin origin, WorkloadSpec spec, Value value,
            String path,
            Problems problems) {
        boolean named = checkName(key, value, path, problems);
        WorkloadSpec effective = HostProgramRules.withDefaults(spec, value, origin);
        boolean consistent = new SpecRules(value, path, problems).check(key.name(), effective);
        return named && consistent ? Optional.of(Workload.of(key, origin, effective)) : Optional.empty();
    }

    private static WorkloadKey key(WorkloadKind kind, ConfigEntry.Identity identity, String namespace) {
        return new WorkloadKey(kind, identity.namespace().orElse(namespace), identity.name());
    }

    private static boolean checkName(WorkloadKey key, Value value, String path, Problems problems) {
        if (key.kind().acceptsName(key.name())) {
            return true;
        }
        Value.Member written = value instanceof Value.Mapping mapping ? mapping.members().get("name") : null;
        problems.add(Problem.error(written == null ? value.at() : written.value().at(),
                written == null ? "metadata.name" : path + ".name", key.name(), key.kind().expectedName()));
        return false;
    }

    private static boolean checkReference(WorkloadKind kind, ResourceReference reference, Value entry, String path,
            Problems problems) {
        if (reference.kind().equals(kind.resourceKind())
                && reference.apiVersion().equals("highlander.plexobject.io/v1")) {
            return true;
        }
        problems.add(
                Problem.error(entry.at(), path + ".workloadCRDRef", reference.apiVersion() + " " + reference.kind(),
                        "expected highlander.plexobject.io/v1 " + kind.resourceKind() + " in this list"));
        return false;
    }
}
