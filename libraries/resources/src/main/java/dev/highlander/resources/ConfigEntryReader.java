package dev.highlander.resources;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads one workload entry of a config file. An entry holds a spec, or a reference to a custom resource, or both; then
 * the spec is a fallback.
 *
 * @param path the entry's field path, such as {@code workloads.processes[0]}
 */
record ConfigEntryReader(WorkloadKind kind, String path, String defaultNamespace, Problems problems) {
    private static final String REFERENCE = "workloadCRDRef";
    private static final String COPIES = "copies";
    private static final Set<String> REFERENCE_FIELDS = Set.of("name", "namespace", REFERENCE);
    /** Valid values for missing required fields, so that the other fields can be checked. They never reach a workload. */
    private static final String PLACEHOLDER_IMAGE = "none";
    private static final String PLACEHOLDER_SCHEDULE = "@daily";

    /** Returns the workload, or its copies; empty if the entry is invalid. */
    List<Workload> read(Value entry) {
        if (!(entry instanceof Value.Mapping mapping)) {
            return readSpec(entry, defaultNamespace);
        }
        if (kind != WorkloadKind.PROCESS && kind != WorkloadKind.CRON_JOB) {
            return readFields(mapping);
        }
        // The Go controller accepts `replicas` for every kind, so 1 is valid here too.
        List<Workload> workloads = readFields(select(mapping, name -> !name.equals("replicas")));
        Value replicas = mapping.member("replicas").orElse(null);
        if (replicas == null || replicas.describe().equals("1")) {
            return workloads;
        }
        Refusal refusal = new Refusal("replicas", replicas.describe(),
                "but this kind runs exactly once; remove it. To stop the workload, write `suspend: true`"
                        + (kind == WorkloadKind.PROCESS ? "; to run several, write `copies`" : ""));
        problems.add(refusal.toProblem(kind, replicas.at(), path));
        return workloads.stream().map(refusal::applyTo).toList();
    }

    private List<Workload> readFields(Value.Mapping fields) {
        if (fields.member(REFERENCE).isEmpty()) {
            return readSpec(select(fields, name -> !name.equals(REFERENCE)), defaultNamespace);
        }
        if (fields.member(COPIES).isPresent()) {
            refuse(fields, COPIES, "a custom resource is one workload; remove `copies` or `workloadCRDRef`");
            return List.of();
        }
        return readReference(fields).stream().toList();
    }

    private List<Workload> readSpec(Value entry, String namespace) {
        Binder binder = new Binder(Dialect.CONFIG_FILE, problems);
        Optional<? extends ConfigEntry.WithSpec> bound = switch (kind) {
            case PROCESS -> binder.read(ConfigEntry.SingleProcess.class, entry, path);
            case CRON_JOB -> binder.read(ConfigEntry.CronJob.class, entry, path);
            case SERVICE -> binder.read(ConfigEntry.Service.class, entry, path);
            case PERSISTENT -> binder.read(ConfigEntry.Persistent.class, entry, path);
        };
        if (bound.isEmpty()) {
            return List.of();
        }
        WorkloadKey key = toKey(bound.get().identity(), namespace);
        Origin origin = new Origin.ConfigFile(entry.at());
        Optional<Workload> workload = new WorkloadValidator(entry, path, problems).validate(key, origin,
                bound.get().spec());
        if (workload.isPresent() && bound.get() instanceof ConfigEntry.SingleProcess process) {
            if (process.copies().isPresent()) {
                return expand(workload.get(), process.copies().get(), entry);
            }
            if (process.spec().maxUnavailable().isPresent()) {
                refuse(entry, "maxUnavailable", "only for a process with `copies`; add those, or remove it");
                return List.of();
            }
        }
        return workload.stream().toList();
    }

    private List<Workload> expand(Workload workload, int count, Value entry) {
        String name = workload.key().name();
        WorkloadSpec spec = workload.spec().orElseThrow();
        if (!kind.acceptsName(Copies.name(name, count))) {
            refuse(entry, "name",
                    "expected at most " + kind.longestName() + " characters together with `-" + count + "`");
            return List.of();
        }
        if (spec.template().env().containsKey(Copies.VARIABLE)) {
            refuse(entry, COPIES, "each copy gets its number in " + Copies.VARIABLE + "; remove that from `env`");
            return List.of();
        }
        List<Workload> copies = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            WorkloadKey key = new WorkloadKey(kind, workload.key().namespace(), Copies.name(name, number));
            copies.add(Workload.of(key, workload.origin(), spec.with(spec.template().asCopy(name, number))));
        }
        return Collections.unmodifiableList(copies);
    }

    private void refuse(Value entry, String field, String expected) {
        Value value = entry.member(field).orElseThrow();
        problems.add(Problem.error(value.at(), path + "." + field, value.describe(), expected));
    }

    private Optional<Workload> readReference(Value.Mapping entry) {
        Binder binder = new Binder(Dialect.CONFIG_FILE, problems);
        Value.Mapping referenceFields = select(entry, REFERENCE_FIELDS::contains);
        Optional<ConfigEntry.Referring> bound = binder.read(ConfigEntry.Referring.class, referenceFields, path);
        if (bound.isEmpty()) {
            return Optional.empty();
        }
        WorkloadKey key = toKey(bound.get().identity(), defaultNamespace);
        ResourceReference reference = bound.get().workloadCRDRef();
        WorkloadValidator validator = new WorkloadValidator(entry, path, problems);
        if (!validator.checkName(key) || !checkReference(reference, entry)) {
            return Optional.empty();
        }
        Origin origin = new Origin.ConfigFile(entry.at());
        Workload withoutSpec = new Workload(key, origin, Optional.empty(), Optional.of(reference));
        if (REFERENCE_FIELDS.containsAll(entry.members().keySet())) {
            return Optional.of(withoutSpec);
        }
        return addFallback(withoutSpec, entry);
    }

    private boolean checkReference(ResourceReference reference, Value entry) {
        if (reference.kind().equals(kind.resourceKind())
                && reference.apiVersion().equals("highlander.plexobject.io/v1")) {
            return true;
        }
        String found = reference.apiVersion() + " " + reference.kind();
        problems.add(Problem.error(entry.at(), path + ".workloadCRDRef", found,
                "expected highlander.plexobject.io/v1 " + kind.resourceKind() + " in this list"));
        return false;
    }

    /** Fields beside a reference are checked like any others, but are a fallback only if they describe a whole workload. */
    private Optional<Workload> addFallback(Workload workload, Value.Mapping entry) {
        Map<String, Value.Member> missing = createPlaceholders(entry);
        if (!missing.isEmpty()) {
            problems.add(Problem.warning(entry.at(), path, "the fields beside workloadCRDRef are not used: "
                    + "as a fallback they need " + String.join(" and ", missing.keySet())));
        }
        Map<String, Value.Member> fields = new LinkedHashMap<>(entry.members());
        fields.remove(REFERENCE);
        fields.putAll(missing);
        List<Workload> fallback = readSpec(new Value.Mapping(entry.at(), fields), workload.key().namespace());
        if (fallback.isEmpty()) {
            return Optional.empty();
        }
        if (!missing.isEmpty()) {
            return Optional.of(workload);
        }
        Optional<WorkloadSpec> spec = fallback.getFirst().spec();
        return Optional.of(new Workload(workload.key(), workload.origin(), spec, workload.reference()));
    }

    /** Returns a placeholder for each required field that the entry lacks. */
    private Map<String, Value.Member> createPlaceholders(Value.Mapping entry) {
        Map<String, Value.Member> placeholders = new TreeMap<>();
        if (entry.member("template").isEmpty() && isUnset(entry, "image")) {
            placeholders.put("image", toMember(entry, PLACEHOLDER_IMAGE));
        }
        if (kind == WorkloadKind.CRON_JOB && isUnset(entry, "schedule")) {
            placeholders.put("schedule", toMember(entry, PLACEHOLDER_SCHEDULE));
        }
        return placeholders;
    }

    private static Value.Member toMember(Value entry, String text) {
        return new Value.Member(entry.at(), new Value.Scalar(entry.at(), text, Value.Look.TEXT));
    }

    private static boolean isUnset(Value entry, String field) {
        Optional<Value> value = entry.member(field);
        return value.isEmpty() || value.get().describe().isEmpty();
    }

    private WorkloadKey toKey(ConfigEntry.Identity identity, String namespace) {
        return new WorkloadKey(kind, identity.namespace().orElse(namespace), identity.name());
    }

    private static Value.Mapping select(Value.Mapping mapping, Predicate<String> names) {
        Map<String, Value.Member> members = new LinkedHashMap<>(mapping.members());
        members.keySet().removeIf(names.negate());
        return new Value.Mapping(mapping.at(), members);
    }
}
