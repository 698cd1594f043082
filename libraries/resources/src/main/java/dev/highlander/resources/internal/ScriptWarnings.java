package dev.highlander.resources.internal;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.Script;
import dev.highlander.resources.internal.ShellCommands.Command;
import dev.highlander.resources.internal.SpecWarnings.Warning;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the places where a script can fail and still exit with 0. */
final class ScriptWarnings {
    private static final String OR_ACCEPT = ", or set `strict: false` if that is intended";

    private final Script script;
    private final boolean strict;
    /** The index of each entry, by its offset in the whole script. */
    private final TreeMap<Integer, Integer> entries = new TreeMap<>();
    private final Set<Warning> warnings = new LinkedHashSet<>();

    private ScriptWarnings(Script script) {
        this.script = script;
        this.strict = script.strict().orElse(false);
    }

    static List<Warning> of(Script script) {
        ScriptWarnings found = new ScriptWarnings(script);
        found.checkEntries();
        if (!script.strict().equals(Optional.of(false))) {
            String text = String.join("\n", script.commands());
            boolean pipefail = found.strict || text.contains("pipefail");
            new ShellCommands(text).lists().forEach(commands -> found.checkOperators(commands, pipefail));
        }
        return List.copyOf(found.warnings);
    }

    private void checkEntries() {
        int offset = 0;
        for (String entry : script.commands()) {
            entries.put(offset, entries.size());
            if (offset == 0 && entry.stripLeading().startsWith("#!")) {
                warn(offset, "the `#!` line has no effect, and " + script.shell()
                        + " runs the script; remove the line, and set `script.shell`");
            }
            if (strict && !new ShellCommands(entry).isComplete()) {
                warn(offset,
                        "this entry is incomplete, which is a syntax error in a strict script; write a whole loop, condition or here-document as one entry");
            }
            offset += entry.length() + 1;
        }
    }

    /** Goes backwards, because it depends on what follows a command whether its failure is hidden. */
    private void checkOperators(List<Command> commands, boolean pipefail) {
        boolean listIsChecked = true;
        boolean awaited = false;
        boolean bareWait = false;
        for (int i = commands.size() - 1; i >= 0; i--) {
            Command command = commands.get(i);
            if (command.isPiped()) {
                if (!pipefail && !command.condition() && !command.is("echo", "printf")) {
                    warn(command.offset(),
                            "a pipe `|` hides the failure of every command but its last; set `script.strict: true`"
                                    + OR_ACCEPT);
                }
            } else if (!command.operator().equals("&&")) {
                listIsChecked = i == commands.size() - 1 || List.of("||", ")").contains(command.operator())
                        || (strict && entryAt(command.offset()) != entryAt(commands.get(i + 1).offset()));
            } else if (!listIsChecked && !command.condition() && !command.is("[", "test")) {
                warn(command.offset(), "if the command before `&&` fails, the script continues and can succeed; "
                        + (strict ? "put each command on a line of its own" : "set `script.strict: true`" + OR_ACCEPT));
            }
            if (command.operator().equals("&") && !awaited && !(bareWait && command.is("sleep"))) {
                warn(command.offset(),
                        "the failure of a background command (`&`) is not noticed"
                                + (bareWait
                                        ? " by a plain `wait`"
                                        : ", and in a container the command is killed when the script ends")
                                + "; wait for it with `wait $!`" + (strict ? "" : OR_ACCEPT));
            }
            awaited |= command.is("wait", "kill") && command.words().size() > 1;
            bareWait |= command.is("wait");
        }
    }

    private int entryAt(int offset) {
        return requireNonNull(entries.floorEntry(offset)).getValue();
    }

    private void warn(int offset, String message) {
        warnings.add(new Warning("script.commands[" + entryAt(offset) + "]", message));
    }
}
