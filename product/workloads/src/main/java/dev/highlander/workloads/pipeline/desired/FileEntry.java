package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.Script;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.internal.Copies;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * An entry of the config file, as far as it is recognised after an edit.
 *
 * @param key has the entry's name, which is that of no workload if it has copies
 * @param copies 0 if it does not have that field
 * @param program a digest of its command or script, directory, user and variables
 */
public record FileEntry(WorkloadKey key, int copies, String program) {
    /** The entries that these workloads come from, by their keys. */
    public static Map<WorkloadKey, FileEntry> of(Collection<Workload> workloads) {
        Map<WorkloadKey, FileEntry> entries = new TreeMap<>();
        for (Workload workload : workloads) {
            WorkloadKey key = keyOf(workload);
            FileEntry known = entries.get(key);
            int copies = key.equals(workload.key()) ? 0 : 1;
            entries.put(key, known == null
                    ? new FileEntry(key, copies, programOf(workload))
                    : new FileEntry(key, known.copies + copies, known.program));
        }
        return entries;
    }

    /** The key of the entry that a workload comes from. */
    static WorkloadKey keyOf(Workload workload) {
        WorkloadKey key = workload.key();
        return new WorkloadKey(key.kind(), key.namespace(), Copies.entryOf(workload).orElse(key.name()));
    }

    /** The key of an entry's copy; with 0, the entry's own. */
    static WorkloadKey copy(WorkloadKey entry, int number) {
        return number == 0
                ? entry
                : new WorkloadKey(entry.kind(), entry.namespace(), Copies.name(entry.name(), number));
    }

    /** The numbers of its workloads, for {@link #copy}. */
    List<Integer> numbers() {
        List<Integer> numbers = new ArrayList<>();
        for (int number = Math.min(1, copies); number <= copies; number++) {
            numbers.add(number);
        }
        return numbers;
    }

    List<WorkloadKey> workloads() {
        return numbers().stream().map(number -> copy(key, number)).toList();
    }

    boolean hasNameOf(WorkloadKey other) {
        return key.namespace().equals(other.namespace()) && key.name().equals(other.name());
    }

    private static String programOf(Workload workload) {
        if (workload.spec().isEmpty()) {
            return digest(List.of(workload.reference().orElseThrow().toString()));
        }
        PodTemplate template = workload.spec().get().template();
        Container main = template.mainContainer().orElseGet(Container::new);
        List<String> parts = new ArrayList<>(template.script().map(Script::commands).orElse(template.command()));
        parts.addAll(main.getCommand());
        if (parts.isEmpty()) {
            parts.add(template.image() + main.getImage()); // The image's entry point is the command.
        }
        parts.addAll(template.args());
        parts.addAll(main.getArgs());
        Map<String, String> variables = new TreeMap<>(template.env());
        variables.remove(Copies.VARIABLE);
        for (EnvVar variable : main.getEnv()) {
            variables.put(variable.getName(), variable.getValue() + " " + variable.getValueFrom());
        }
        parts.addAll(List.of(template.workingDir().orElse(""), String.valueOf(main.getWorkingDir()),
                template.user().orElse(""), template.envFile().orElse(""), template.envFrom().toString(),
                variables.toString()));
        return digest(parts);
    }

    private static String digest(List<String> parts) {
        return UUID.nameUUIDFromBytes(String.join("\0", parts).getBytes(StandardCharsets.UTF_8)).toString();
    }
}
