package dev.highlander.resources.internal.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.Value.Look;
import dev.highlander.resources.schema.Binder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses and validates the {@code workloads} sections of a set of files, which have one list for each kind of workload. Names are unique, and limited in number, across the set.
 */
public final class WorkloadLists {
    private static final int MOST_WORKLOADS = 20_000;

    private final String namespace;
    private final Problems problems;
    private final Map<WorkloadKey, String> seen = new HashMap<>();
    private final Map<WorkloadKind, Integer> counts = new EnumMap<>(WorkloadKind.class);

    public WorkloadLists(String namespace, Problems problems) {
        this.namespace = namespace;
        this.problems = problems;
    }

    /** Returns the valid entries of one file's section. */
    public List<WorkloadFile.Entry> read(Value.Mapping lists) {
        List<WorkloadFile.Entry> entries = new ArrayList<>();
        List<String> known = Arrays.stream(WorkloadKind.values()).map(WorkloadKind::configList).toList();
        lists.members().forEach((name, member) -> {
            if (!known.contains(name)) {
                problems.add(Binder.unknownName(member.nameAt(), "workloads." + name, name, known));
            }
        });
        for (WorkloadKind kind : WorkloadKind.values()) {
            Value.Member member = lists.members().get(kind.configList());
            if (member != null) {
                readList(kind, member.value(), entries);
            }
        }
        return entries;
    }

    private void readList(WorkloadKind kind, Value list, List<WorkloadFile.Entry> entries) {
        String path = "workloads." + kind.configList();
        switch (list) {
            case Value.Sequence sequence when counts.getOrDefault(kind, 0)
                    + sequence.items().size() <= MOST_WORKLOADS -> {
                counts.merge(kind, sequence.items().size(), Integer::sum);
                for (int i = 0; i < sequence.items().size(); i++) {
                    readEntry(kind, sequence.items().get(i), path + "[" + i + "]").ifPresent(entries::add);
                }
            }
            case Value.Sequence ignored ->
                problems.add(Problem.missing(list.at(), path, "expected at most " + MOST_WORKLOADS + " workloads"));
            case Value.Scalar scalar when scalar.look() == Look.NOTHING -> {
            }
            default ->
                problems.add(Problem.error(list.at(), path, list.describe(),
                        "expected a list of workloads, each starting with `- `"));
        }
    }

    /** Returns one entry, unless it is invalid or its name is taken. */
    public Optional<WorkloadFile.Entry> readEntry(WorkloadKind kind, Value entry, String path) {
        Workload workload = WorkloadReader.fromConfig(kind, entry, path, namespace, problems).orElse(null);
        if (workload == null) {
            return Optional.empty();
        }
        String before = seen.putIfAbsent(workload.key(), path + " has it already, at " + entry.at());
        if (before != null) {
            problems.add(Problem.error(entry.at(), path + ".name", workload.key().name(),
                    "expected each name once in a namespace, but " + before));
            return Optional.empty();
        }
        return Optional.of(new WorkloadFile.Entry(workload, entry));
    }
}
