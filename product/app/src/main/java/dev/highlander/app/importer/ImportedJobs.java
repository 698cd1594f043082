package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.document.JsonDocument;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.workloads.injected.manifest.KubectlYaml;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The result of an import: the jobs as YAML, and what could not be kept. Each job is checked as a controller would check it. */
final class ImportedJobs {
    /** The most that a config file may hold. Each job repeats a crontab's variables, so the result can be far larger than the input. */
    private static final int MAX_CHARACTERS = 1 << 20;

    private static final int MAX_NOTED = 20;
    private static final Pattern SECRET_NAME = Pattern
            .compile("(?i)PASS(WORD|WD|PHRASE)?(_|$)|_PWD$|SECRET|TOKEN|(^|_|API)KEY$|CREDENTIAL");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("://[^/@:\\s]{0,200}+:[^/@\\s]{1,500}+@");

    /** The values of {@code --output}. */
    enum Form {
        config, resources
    }

    private final Form form;
    private final Optional<String> defaultNamespace;
    private final StringBuilder cronJobs = new StringBuilder();
    private final StringBuilder processes = new StringBuilder();
    private final Set<WorkloadKey> keys = new HashSet<>();
    private final Set<String> messages = new LinkedHashSet<>();
    /** By the text of a note, what it applies to. */
    private final Map<String, Set<String>> notes = new LinkedHashMap<>();
    /** The comments above the next job. */
    private final StringBuilder comments = new StringBuilder();
    private int count;
    private int leftOut;
    private boolean notifiesOfOutput;

    ImportedJobs(Form form, Optional<String> defaultNamespace) {
        this.form = form;
        this.defaultNamespace = defaultNamespace;
    }

    void add(Location at, WorkloadKind kind, ObjectNode metadata, ObjectNode spec) throws NotImportable {
        defaultNamespace.filter(_ -> !metadata.has("namespace"))
                .ifPresent(namespace -> metadata.put("namespace", namespace));
        check(at, new WorkloadKey(kind, metadata.path("namespace").asText("default"),
                metadata.path("name").asText()), spec);
        String origin = comments.isEmpty() ? "# from line " + at.line() + "\n" : comments.toString();
        comments.setLength(0);
        notifiesOfOutput |= spec.has("notifyOnOutput");
        notePasswords(spec.path("env"));
        StringBuilder yaml = kind == WorkloadKind.PROCESS ? processes : cronJobs;
        if (form == Form.config) {
            ObjectNode entry = metadata.deepCopy().retain("name", "namespace");
            if (entry.size() < metadata.size()) {
                warn(at, "the CronJob's own labels and annotations are not kept in a config file; use `-o resources`");
            }
            entry.setAll(spec);
            yaml.append((origin + listEntry(entry)).indent(2));
        } else {
            ObjectNode resource = spec.objectNode().put("apiVersion", CustomResources.GROUP + "/v1").put("kind",
                    kind.resourceKind());
            resource.set("metadata", metadata);
            resource.set("spec", spec);
            yaml.append("---\n").append(origin).append(KubectlYaml.writeInOrder(resource));
        }
        if (cronJobs.length() + processes.length() > MAX_CHARACTERS) {
            throw new UserError(place(at) + ": the result grows past 1 MiB here; import the file in parts");
        }
    }

    /** Keeps a comment of the input. Characters that YAML forbids, or takes for a line break, become spaces. */
    void comment(String line) {
        comments.append(line.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\\uFFFD]", " ")).append('\n');
    }

    /** Reports something that behaves differently after the import. */
    void warn(Location at, String message) {
        messages.add(place(at) + ": warning: " + message);
    }

    /** Reports what applies to many things in one line, which ends with their names. */
    void note(String message, String thing) {
        notes.computeIfAbsent(message, _ -> new LinkedHashSet<>()).add(thing);
    }

    private void notePasswords(JsonNode env) {
        for (Map.Entry<String, JsonNode> variable : env.properties()) {
            String value = variable.getValue().asText();
            if (!value.isEmpty()
                    && (SECRET_NAME.matcher(variable.getKey()).find() || URL_WITH_PASSWORD.matcher(value).find())) {
                note("warning: `env` is no place for a password, because it is stored with the workload;"
                        + " move these to an `envFile`, or for a container to a Secret", variable.getKey());
            }
        }
    }

    void leaveOut(Location at, NotImportable cause) {
        leftOut++;
        messages.add(place(at) + ": not imported: " + cause.getMessage());
    }

    int count() {
        return count;
    }

    /** Only a config file has the field. */
    boolean allowsCopies() {
        return form == Form.config;
    }

    int leftOut() {
        return leftOut;
    }

    List<String> messages() {
        List<String> lines = new ArrayList<>(messages);
        notes.forEach((message, things) -> lines.add(message + ": "
                + things.stream().limit(MAX_NOTED).collect(Collectors.joining(", "))
                + (things.size() > MAX_NOTED ? " and " + (things.size() - MAX_NOTED) + " more" : "")));
        return lines;
    }

    boolean notifiesOfOutput() {
        return notifiesOfOutput;
    }

    String yaml() {
        if (form == Form.resources) {
            return String.join("", processes, cronJobs, comments);
        }
        return "workloads:\n" + (processes.isEmpty() ? "" : "  processes:\n" + processes)
                + (cronJobs.isEmpty() ? "" : "  cronJobs:\n" + cronJobs) + comments.toString().indent(2);
    }

    /** An entry of a YAML list, with its {@code command} on one line. */
    private static String listEntry(ObjectNode entry) {
        StringBuilder fields = new StringBuilder();
        for (Map.Entry<String, JsonNode> field : entry.properties()) {
            List<String> words = field.getValue().valueStream().map(JsonNode::asText).toList();
            if (field.getKey().equals("command") && words.stream().allMatch(word -> word.matches("[ -~]*"))) {
                fields.append(words.stream().map(ImportedJobs::flowScalar)
                        .collect(Collectors.joining(", ", "command: [", "]\n")));
            } else {
                fields.append(KubectlYaml.writeInOrder(entry.objectNode().set(field.getKey(), field.getValue())));
            }
        }
        return "-" + fields.toString().indent(2).substring(1);
    }

    /** Jackson's writer would escape the double quotes of a shell command, which people must be able to edit here. */
    private static String flowScalar(String word) {
        if (word.matches("-[a-z]+|--[-a-z]+=[A-Z]+|/[-\\w./]*")) {
            return word;
        }
        return word.contains("\"") || word.contains("\\") ? "'" + word.replace("'", "''") + "'" : '"' + word + '"';
    }

    private void check(Location at, WorkloadKey key, ObjectNode spec) throws NotImportable {
        Problems problems = new Problems();
        int copies = spec.path("copies").asInt();
        WorkloadKey last = copies == 0 ? key : copyOf(key, copies);
        Optional<Workload> read = WorkloadReader.fromManifest(last,
                JsonDocument.of(at, spec.deepCopy().without("copies")), problems);
        if (read.isEmpty() || problems.hasErrors()) {
            throw new NotImportable(
                    problems.list().stream().filter(problem -> problem.severity() == Problem.Severity.ERROR)
                            .map(ImportedJobs::describe).collect(Collectors.joining("; ")));
        }
        if (!Refusal.of(read.get()).isEmpty()) {
            throw new NotImportable(Refusal.of(read.get()));
        }
        List<WorkloadKey> taken = new ArrayList<>(List.of(key));
        for (int number = 1; number <= copies; number++) {
            taken.add(copyOf(key, number));
        }
        for (WorkloadKey each : taken) {
            if (keys.contains(each)) {
                throw new NotImportable(each + " is in the file twice; remove or rename one");
            }
        }
        keys.addAll(taken);
        count++;
        problems.list().forEach(problem -> warn(at, describe(problem)));
    }

    private static WorkloadKey copyOf(WorkloadKey key, int number) {
        return new WorkloadKey(key.kind(), key.namespace(), Copies.name(key.name(), number));
    }

    private static String describe(Problem problem) {
        return problem.path() + ": " + problem.value().map(value -> "found `" + value + "`, ").orElse("")
                + problem.expected() + problem.hint().map("; "::concat).orElse("");
    }

    private static String place(Location at) {
        return at.source() + ":" + at.line();
    }
}
