package dev.highlander.app.internal.importer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How supervisord would start one process. The texts may have {@linkplain SupervisordText references}.
 *
 * @param umask empty for the usual one
 */
record SupervisordProcess(String command, Map<String, String> environment, String directory, String umask) {
    /** What a node would replace in a command or a variable. */
    private static final Pattern REPLACED_BY_NODE = Pattern.compile("\\$\\$|\\$\\([-.\\w]+\\)");

    /** Whether a shell has to expand something at each start. */
    boolean hasReferences() {
        return SupervisordText.hasReferences(command + directory + environment.values());
    }

    /** Adds command, directory and variables to a spec. A shell prepares what no field can say, and replaces itself by the program. */
    void addTo(ObjectNode spec) throws NotImportable {
        List<SupervisordText.Word> words = SupervisordText.words(command);
        if (words.isEmpty()) {
            throw new NotImportable("`command` is missing or empty");
        }
        Map<String, String> exported = exportedVariables();
        List<String> steps = shellSteps(exported);
        ArrayNode array = spec.putArray("command");
        if (steps.isEmpty() && !SupervisordText.hasReferences(command)) {
            words.forEach(word -> array.add(literal(word.text())));
        } else {
            steps.add(words.stream().map(SupervisordText.Word::forShell).collect(Collectors.joining(" ", "exec ", "")));
            // With -f the shell expands no wildcard in a variable's value.
            array.add("/bin/sh").add("-efc").add(literal(String.join("; ", steps)));
        }
        spec.put("workingDir", SupervisordText.hasReferences(directory) ? "/" : directory);
        environment.forEach((name, value) -> {
            if (!exported.containsKey(name)) {
                spec.withObjectProperty("env").put(name, literal(value));
            }
        });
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

    private static String literal(String text) {
        return REPLACED_BY_NODE.matcher(text).find() ? text.replace("$", "$$") : text;
    }
}
