package dev.highlander.resources.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.resources.internal.config.WorkloadLists;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects the {@code workloads} sections of a config file and of those that it includes. Together they have the size limits of one file. */
final class WorkloadSections {
    private static final String WORKLOADS = "workloads";
    private static final int MAX_CHARACTERS = 1 << 20;
    private static final int MAX_VALUES = 200_000;
    private static final int MAX_EXPANDED_CHARACTERS = 5 << 20;

    private final Problems problems;
    /** By the name of their {@link WorkloadFile}. */
    private final Map<String, Value.Mapping> sections = new LinkedHashMap<>();
    private final List<WorkloadFile> files = new ArrayList<>();
    private long characters;
    private long values;
    private long expandedCharacters;

    WorkloadSections(Problems problems) {
        this.problems = problems;
    }

    void addMain(String source, String text, Optional<Value.Mapping> section) {
        characters += text.length();
        section.ifPresent(this::count);
        sections.put(WorkloadFile.MAIN, section.orElse(new Value.Mapping(Location.of(source), Map.of())));
    }

    void addIncluded(Map<Path, String> texts) {
        for (Map.Entry<Path, String> file : new TreeMap<>(texts).entrySet()) {
            String source = file.getKey().toString();
            characters += file.getValue().length();
            parse(source, file.getValue())
                    .ifPresent(section -> sections.put(String.valueOf(file.getKey().getFileName()), section));
            if (exceeds(source, characters, MAX_CHARACTERS, "characters")
                    || exceeds(source, values, MAX_VALUES, "values after expanding aliases")
                    || exceeds(source, expandedCharacters, MAX_EXPANDED_CHARACTERS,
                            "characters after expanding aliases")) {
                return;
            }
        }
    }

    /** Validates the workloads, once the default namespace is known. */
    List<Workload> read(String namespace) {
        WorkloadLists lists = new WorkloadLists(namespace, problems);
        sections.forEach(
                (name, section) -> files.add(new WorkloadFile(name, section.at().source(), lists.read(section))));
        return WorkloadFile.workloadsOf(files);
    }

    /** What {@link #read} has found in each file. */
    List<WorkloadFile> files() {
        return List.copyOf(files);
    }

    String digest() {
        return Digests.ofWorkloads(List.copyOf(sections.values()));
    }

    /** An incomplete file is an error, so that one app's file cannot turn pruning off for all. */
    private Optional<Value.Mapping> parse(String source, String text) {
        Problems syntax = new Problems();
        Optional<Value> document = YamlDocument.read(source, text, syntax);
        syntax.list().forEach(problems::add);
        if (syntax.hasErrors()) {
            return Optional.empty();
        }
        Optional<Value.Mapping> section = Optional.empty();
        if (document.isPresent()) {
            count(document.get());
            checkKeys(document.get());
            Value workloads = document.get().member(WORKLOADS).orElse(document.get());
            section = FileContent.mapping(WORKLOADS, workloads, problems);
            if (section.isEmpty()) {
                return section;
            }
        }
        Optional<Truncation> truncation = Truncation.in(source, document);
        truncation.ifPresent(cut -> problems.add(cut.problem()));
        return truncation.isPresent() ? Optional.empty() : section;
    }

    private void checkKeys(Value document) {
        if (document instanceof Value.Mapping top) {
            top.members().forEach((key, member) -> {
                if (!key.equals(WORKLOADS) && !key.startsWith("x-")) {
                    problems.add(Problem.missing(member.nameAt(), key,
                            "an included file has only `workloads` and keys that begin with `x-`; settings belong in the config file"));
                }
            });
        }
    }

    private void count(Value value) {
        values++;
        switch (value) {
            case Value.Scalar scalar -> expandedCharacters += scalar.text().length();
            case Value.Sequence list -> list.items().forEach(this::count);
            case Value.Mapping mapping -> mapping.members().forEach((key, member) -> {
                expandedCharacters += key.length();
                count(member.value());
            });
        }
    }

    private boolean exceeds(String source, long found, int limit, String unit) {
        if (found > limit) {
            problems.add(Problem.missing(Location.of(source), "", "expected at most " + limit + " " + unit
                    + " in all files together, but found " + found
                    + " with this one; move long scripts to files of their own"));
        }
        return found > limit;
    }
}
