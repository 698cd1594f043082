package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;

/** Writes the texts of a host program so that their dollars reach it unchanged. */
record Dollars(Set<String> variables) {
    /** A {@code command} cannot hold two dollars, but a script can. */
    static boolean needScript(String text) {
        return text.contains("$$");
    }

    /** Escapes each {@code $(NAME)} that the node would replace by a variable's value. */
    String escape(String text) {
        return CrontabImporter.SUBSTITUTION.matcher(text).replaceAll(
                found -> Matcher.quoteReplacement((variables.contains(found.group(1)) ? "$" : "") + found.group()));
    }

    void putVariable(ObjectNode spec, String name, String value) throws NotImportable {
        if (needScript(value)) {
            throw new NotImportable(
                    "the variable `" + name + "` contains `$$`, which `env` cannot hold; import it without"
                            + " that variable, and put the variable into an `envFile`");
        }
        spec.withObjectProperty("env").put(name, escape(value));
    }

    /** Adds a script without strictness. */
    void putScript(ObjectNode spec, String shell, List<String> entries) throws NotImportable {
        ObjectNode script = spec.putObject("script");
        if (!shell.equals("/bin/sh")) {
            script.put("shell", shell);
        }
        ArrayNode commands = script.put("strict", false).putArray("commands");
        for (String entry : entries) {
            if (entry.contains("$$(")) {
                throw new NotImportable("`$$(` would become `$(`; move the command into a file of its own");
            }
            commands.add(escape(entry));
        }
    }
}
