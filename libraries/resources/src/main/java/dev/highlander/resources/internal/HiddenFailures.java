package dev.highlander.resources.internal;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.Script;
import dev.highlander.resources.internal.ShellCommands.Command;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The places where {@code set -e} would let a script go on after a failure, unless it says {@code strict: false}.
 *
 * <ol>
 * <li>A failure before a pipe is caught by {@code pipefail}.
 * <li>A failure before {@code &&} is caught by a check of the status, if that list ends its entry. A list that begins with a test is a condition.
 * <li>Any other is a {@link Refusal}.
 * </ol>
 */
public final class HiddenFailures {
    private static final String PIPEFAIL = "if (set -o pipefail) 2>/dev/null; then set -o pipefail; else echo \"highlander: $0 has no"
            + " pipefail, so a failure before a pipe would go unnoticed; install bash, set script.shell, or set script.strict to false\""
            + " >&2; exit 2; fi\n";
    /** A command of its own, because {@code ||} after the list would turn {@code set -e} off inside it. */
    private static final String CHECK = "hl_status=$?; [ $hl_status -eq 0 ] || exit $hl_status\n";
    /** They all go into the workload's status. */
    private static final int MAX_REFUSALS = 10;
    private static final String OR_ACCEPT = ", or set `script.strict: false` if that is intended";

    private final Script script;
    private final String text;
    /** Whether {@link Script#args} checks every entry already. */
    private final boolean checksAll;
    /** The index of each entry, by its offset in the whole script. */
    private final TreeMap<Integer, Integer> entries = new TreeMap<>();
    private final Set<Integer> checkedEntries = new HashSet<>();
    private final Set<Refusal> refusals = new LinkedHashSet<>();
    private boolean needsPipefail;

    public HiddenFailures(Script script) {
        this.script = script;
        this.text = String.join("\n", script.commands()) + "\n";
        this.checksAll = script.strict().orElse(false)
                && script.commands().stream().allMatch(entry -> new ShellCommands(entry).isComplete());
        if (script.strict().equals(Optional.of(false))) {
            return;
        }
        int offset = 0;
        for (String entry : script.commands()) {
            entries.put(offset, entries.size());
            offset += entry.length() + 1;
        }
        ShellCommands parsed = new ShellCommands(text);
        List<List<Command>> lists = parsed.lists();
        for (int i = 0; i < lists.size(); i++) {
            findLists(lists.get(i), i == lists.size() - 1);
            findBackground(lists.get(i));
        }
        needsPipefail = script.strict().orElse(false)
                ? parsed.hasPipe()
                : !text.contains("pipefail") && lists.stream().flatMap(List::stream).anyMatch(HiddenFailures::isHidden);
    }

    /** Whether {@link #args} differs from {@link Script#args}. */
    public boolean addsChecks() {
        return !checksAll && (needsPipefail || !checkedEntries.isEmpty() || script.strict().orElse(false));
    }

    public boolean needsPipefail() {
        return needsPipefail;
    }

    /** The shell's arguments, with which the script ends at its first failure. */
    public List<String> args() {
        if (!addsChecks()) {
            return script.args();
        }
        StringBuilder checked = new StringBuilder("set -e\n").append(needsPipefail ? PIPEFAIL : "");
        for (int i = 0; i < script.commands().size(); i++) {
            checked.append(script.commands().get(i)).append('\n').append(checkedEntries.contains(i) ? CHECK : "");
        }
        return List.of("-c", checked.toString());
    }

    List<Refusal> refusals() {
        return List.copyOf(refusals);
    }

    private static boolean isHidden(Command command) {
        return command.isPiped() && !command.condition() && !command.is("echo", "printf");
    }

    /** Finds each list of commands that are joined by {@code &&} and {@code ||}. */
    private void findLists(List<Command> commands, boolean topLevel) {
        Command first = null;
        Command hidden = null;
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            first = first == null ? command : first;
            if (command.operator().equals("&&")) {
                if (hidden == null && !command.condition() && !first.isTest() && !command.isTest()) {
                    hidden = command;
                }
            } else if (command.operator().equals("||")) {
                hidden = null;
            } else if (!command.isPiped()) {
                if (hidden != null && !catches(commands, i, topLevel)) {
                    refuse(hidden,
                            "where a failure before it would go unnoticed; put each command on a line of its own,"
                                    + " or end the list with `|| exit`");
                }
                first = null;
                hidden = null;
            }
        }
    }

    /** Whether the status of the list that ends at this index is noticed. Adds a check where that needs one. */
    private boolean catches(List<Command> commands, int end, boolean topLevel) {
        Command command = commands.get(end);
        // A background command has a rule of its own.
        if (end == commands.size() - 1 || List.of(")", "||", "&").contains(command.operator())) {
            return true;
        }
        if (topLevel && endsEntry(command)) {
            checkedEntries.add(entryAt(command.end() - 1).getValue());
            return true;
        }
        // A condition, a group and a subshell have the status of their last command.
        int next = end + 1;
        while (next < commands.size() && commands.get(next).closesGroup()) {
            Command closing = commands.get(next++);
            if (next == commands.size() || closing.is(")") || List.of(")", "||").contains(closing.operator())) {
                return true;
            }
            if (topLevel && endsEntry(closing)) {
                checkedEntries.add(entryAt(closing.end() - 1).getValue());
                return true;
            }
        }
        return false;
    }

    /** Whether only comments follow a command in its entry. */
    private boolean endsEntry(Command command) {
        if (!List.of("\n", ";").contains(command.operator())) {
            return false;
        }
        Integer nextEntry = entries.higherKey(command.end() - 1);
        String rest = text.substring(command.end(), nextEntry == null ? text.length() : nextEntry);
        return rest.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"));
    }

    /** Goes backwards, because what follows a background command decides whether its failure is noticed. */
    private void findBackground(List<Command> commands) {
        boolean awaited = false;
        boolean bareWait = false;
        for (Command command : commands.reversed()) {
            if (command.operator().equals("&") && !awaited && !(bareWait && command.is("sleep"))) {
                refuse(command, "where the failure of the background command would go unnoticed"
                        + (bareWait ? " by a plain `wait`" : "") + "; wait for it with `wait $!`");
            }
            awaited |= command.is("wait", "kill") && command.words().size() > 1;
            bareWait |= command.is("wait");
        }
    }

    private Map.Entry<Integer, Integer> entryAt(int offset) {
        return requireNonNull(entries.floorEntry(offset));
    }

    private void refuse(Command command, String remedy) {
        if (refusals.size() < MAX_REFUSALS) {
            Map.Entry<Integer, Integer> entry = entryAt(command.offset());
            long line = 1 + text.substring(entry.getKey(), command.offset()).chars().filter(c -> c == '\n').count();
            refusals.add(new Refusal("script.commands[" + entry.getValue() + "]", command.operator(),
                    "in line " + line + " of this entry, " + remedy + OR_ACCEPT));
        }
    }
}
