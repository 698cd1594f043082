package dev.highlander.resources.internal;

import dev.highlander.resources.PodTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds a command or variable that is written as for a shell, although no shell reads it. */
final class CommandWarnings {
    /** A reference such as {@code $(PATH)}, or the escape {@code $$}, which hides one. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([A-Z_][A-Z0-9_]*)\\)");

    private CommandWarnings() {}

    static List<SpecWarnings.Warning> of(PodTemplate pod) {
        List<SpecWarnings.Warning> warnings = new ArrayList<>();
        if (pod.script().isEmpty() && pod.command().size() == 1 && pod.command().getFirst().strip().contains(" ")) {
            warnings.add(new SpecWarnings.Warning("command",
                    "its only word contains a space, and is taken as the name of a file;"
                            + " write each argument as an element of its own, or use `script`"));
        }
        if (pod.envFrom().isEmpty() && pod.template().isEmpty()) {
            for (Map.Entry<String, String> variable : pod.env().entrySet()) {
                Matcher reference = REFERENCE.matcher(variable.getValue());
                while (reference.find()) {
                    String name = reference.group(1);
                    if (name != null && staysUnexpanded(pod, name, variable.getKey())) {
                        warnings.add(new SpecWarnings.Warning("env." + variable.getKey(), "`$(" + name
                                + ")` stays as it is, because it can name only an entry of `env` that comes earlier in the alphabet;"
                                + " write the whole value, or export the variable in a `script`"));
                        break;
                    }
                }
            }
        }
        return warnings;
    }

    /** A container may also refer to the variables of Services. */
    private static boolean staysUnexpanded(PodTemplate pod, String name, String inVariable) {
        if (name.equals(Copies.VARIABLE)) {
            return false;
        }
        return pod.env().containsKey(name) ? name.compareTo(inVariable) >= 0 : pod.isHostProgram();
    }
}
