package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.internal.Copies;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How supervisord would start one process. The texts may have {@linkplain SupervisordText references}.
 *
 * @param umask empty for the usual one
 */
record SupervisordProcess(String command, Map<String, String> environment, String directory, String umask) {
    /** Whether a shell has to expand something at each start. */
    boolean hasReferences() {
        return SupervisordText.hasReferences(command + directory + environment.values());
    }

    /** Adds command, directory and variables to a spec. A shell prepares what no field can say, and replaces itself by the program. As under supervisord, SIGPIPE is ignored. */
    void addTo(ObjectNode spec) throws NotImportable {
        List<SupervisordText.Word> words = SupervisordText.words(command);
        if (words.isEmpty()) {
            throw new NotImportable("`command` is missing or empty");
        }
        Map<String, String> exported = exportedVariables();
        List<String> steps = shellSteps(exported);
        Set<String> names = new HashSet<>(environment.keySet());
        names.add(Copies.VARIABLE);
        Dollars dollars = new Dollars(names);
        // env would take a program with `=` in its name for a variable, and one with a leading `-` for an option.
        boolean direct = steps.isEmpty() && !SupervisordText.hasReferences(command)
                && words.getFirst().text().matches("[^-=][^=]*");
        steps.add("trap '' PIPE");
        steps.add(words.stream().map(SupervisordText.Word::forShell).collect(Collectors.joining(" ", "exec ", "")));
        String line = String.join("; ", steps);
        if (direct && words.stream().noneMatch(word -> Dollars.needScript(word.text()))) {
            ArrayNode array = spec.putArray("command").add("/usr/bin/env").add("--ignore-signal=PIPE");
            words.forEach(word -> array.add(dollars.escape(word.text())));
        } else if (Dollars.needScript(line)) {
            dollars.putScript(spec, "/bin/sh", direct ? List.of(line) : List.of("set -f", line));
        } else {
            // With -f the shell expands no wildcard in a variable's value.
            spec.putArray("command").add("/bin/sh").add("-efc").add(dollars.escape(line));
        }
        spec.put("workingDir", SupervisordText.hasReferences(directory) ? "/" : directory);
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            if (!exported.containsKey(variable.getKey())) {
                dollars.putVariable(spec, variable.getKey(), variable.getValue());
            }
        }
    }

    /** The variables with references, and those that they refer to: a reference means the value from before the program's own. */
    private Map<String, String> exportedVariables() throws NotImportable {
        String all = environment.values().toString();
        Map<String, String> exported = new LinkedHashMap<>();
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            String name = variable.getKey();
            if (SupervisordText.hasReferences(variable.getValue())
                    || (SupervisordText.hasReferences(all) && all.contains(SupervisordText.variable(name)))) {
                if (!SupervisordText.isShellName(name)) {
                    throw new NotImportable(
                            "no shell can set the variable `" + name + "`; write its value without %(ENV_…)s");
                }
                exported.put(name, variable.getValue());
            }
        }
        return exported;
    }

    private List<String> shellSteps(Map<String, String> exported) {
        List<String> steps = new ArrayList<>();
        if (!exported.isEmpty()) {
            // In one command, so that all values are expanded before any is set.
            steps.add(exported.entrySet().stream()
                    .map(variable -> variable.getKey() + "=" + SupervisordText.forShell(variable.getValue()))
                    .collect(Collectors.joining(" ", "export ", "")));
        }
        if (SupervisordText.hasReferences(directory)) {
            steps.add("cd " + SupervisordText.forShell(directory));
        }
        if (!umask.isEmpty()) {
            steps.add("umask " + umask);
        }
        return steps;
    }
}
