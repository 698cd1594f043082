package dev.highlander.resources.internal.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.Value.Look;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.schema.Binder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses and validates the {@code workloads} sections of a set of files, which have one list for each kind of workload. Names are unique, and limited in number, across the set.
 */
public final class WorkloadLists {
    private static final int MOST_WORKLOADS = 20_000;

    private static final int MOST_VALUES = 200_000;

    private final String namespace;
    private final Problems problems;
    private final Map<WorkloadKey, String> seen = new HashMap<>();
    /** The entries with {@code copies}, by the key that they would have without. */
    private final Map<WorkloadKey, String> copied = new HashMap<>();
    private final Map<WorkloadKind, Integer> counts = new EnumMap<>(WorkloadKind.class);

    private long values;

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
                for (int i = 0; i < sequence.items().size(); i++) {
                    List<WorkloadFile.Entry> read = readEntry(kind, sequence.items().get(i), path + "[" + i + "]");
                    if (counts.merge(kind, Math.max(1, read.size()), Integer::sum) > MOST_WORKLOADS) {
                        problems.add(Problem.missing(sequence.items().get(i).at(), path,
                                "expected at most " + MOST_WORKLOADS + " workloads, counting each copy"));
                        return;
                    }
                    entries.addAll(withinValueLimit(read, path + "[" + i + "]"));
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

    /** Each copy costs as much as an entry of its own. It is a refusal, because a stored file may be above the limit. */
    private List<WorkloadFile.Entry> withinValueLimit(List<WorkloadFile.Entry> copies, String path) {
        if (copies.isEmpty()) {
            return copies;
        }
        Value fields = copies.getFirst().fields();
        values += countValues(fields) * copies.size();
        if (values <= MOST_VALUES || copies.size() == 1) {
            return copies;
        }
        Refusal refusal = new Refusal("copies", Integer.toString(copies.size()), "expected at most " + MOST_VALUES
                + " values in all workloads, counting each copy; lower the number, or move variables into an `envFile`");
        problems.add(refusal.toProblem(WorkloadKind.PROCESS, fields.at(), path));
        return copies.stream().map(copy -> new WorkloadFile.Entry(refusal.applyTo(copy.workload()), fields)).toList();
    }

    private static long countValues(Value value) {
        return 1 + switch (value) {
            case Value.Scalar _ -> 0;
            case Value.Sequence list -> list.items().stream().mapToLong(WorkloadLists::countValues).sum();
            case Value.Mapping mapping ->
                mapping.members().values().stream().mapToLong(member -> countValues(member.value())).sum();
        };
    }

    /** Returns an entry's workload or its copies; none if the entry is invalid or a name is taken. */
    public List<WorkloadFile.Entry> readEntry(WorkloadKind kind, Value entry, String path) {
        List<Workload> workloads = WorkloadReader.allFromConfig(kind, entry, path, namespace, problems);
        if (workloads.isEmpty()) {
            return List.of();
        }
        String place = path + " has it already, at " + entry.at();
        if (entry.member("copies").isPresent()) {
            Workload first = workloads.getFirst();
            WorkloadKey all = new WorkloadKey(kind, first.key().namespace(), Copies.entryOf(first).orElseThrow());
            // An order for this name goes to the copies, so a workload of any kind would make it ambiguous.
            for (WorkloadKind other : WorkloadKind.values()) {
                if (isTaken(new WorkloadKey(other, all.namespace(), all.name()), entry, path)) {
                    return List.of();
                }
            }
            copied.put(all, place);
        }
        for (Workload workload : workloads) {
            if (isTaken(workload.key(), entry, path)) {
                return List.of();
            }
            seen.put(workload.key(), place);
        }
        return workloads.stream().map(workload -> new WorkloadFile.Entry(workload, entry)).toList();
    }

    /** Reports a name that is taken. */
    private boolean isTaken(WorkloadKey key, Value entry, String path) {
        String before = seen.getOrDefault(key,
                copied.get(new WorkloadKey(WorkloadKind.PROCESS, key.namespace(), key.name())));
        if (before != null) {
            problems.add(Problem.error(entry.at(), path + ".name", key.name(),
                    "expected each name once in a namespace, but " + before));
        }
        return before != null;
    }
}
