package dev.highlander.resources;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.document.JsonDocument;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import java.util.List;
import java.util.Optional;

/**
 * Parses and validates workloads. Config file entries and custom resources share the same records, checks and error
 * messages.
 */
public final class WorkloadReader {
    private WorkloadReader() {}

    /**
     * Reads an entry of a list under {@code workloads} in a config file. An entry with {@code copies} needs {@link #allFromConfig}.
     *
     * @param path the entry's field path, such as {@code workloads.processes[0]}
     * @param namespace the default namespace
     * @param problems collects validation errors
     * @return the workload; empty if it is invalid
     */
    public static Optional<Workload> fromConfig(WorkloadKind kind, Value entry, String path, String namespace,
            Problems problems) {
        Value copies = entry.member("copies").orElse(null);
        if (copies != null) {
            problems.add(
                    Problem.error(copies.at(), path + ".copies", copies.describe(), "expected a single workload here"));
            return Optional.empty();
        }
        return allFromConfig(kind, entry, path, namespace, problems).stream().findFirst();
    }

    /** Like {@link #fromConfig}, and expands a process with {@code copies}. The list is empty if the entry is invalid. */
    public static List<Workload> allFromConfig(WorkloadKind kind, Value entry, String path, String namespace,
            Problems problems) {
        return new ConfigEntryReader(kind, path, namespace, problems).read(entry);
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
        Binder binder = new Binder(Dialect.CUSTOM_RESOURCE, problems);
        Optional<? extends Record> spec = binder.read(WorkloadSpec.type(key.kind()), value, "spec");
        if (spec.isEmpty()) {
            return Optional.empty();
        }
        return new WorkloadValidator(value, "spec", problems).validate(key, origin, (WorkloadSpec) spec.get());
    }
}
