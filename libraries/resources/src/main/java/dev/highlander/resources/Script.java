package dev.highlander.resources;

import dev.highlander.resources.internal.ShellCommands;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Shell commands to run one after the other.
 *
 * @param commands one or more lines each
 * @param shell the interpreter, which must understand {@code -c} and {@code set -e}
 */
public record Script(
        @Field(doc = "Shell commands, run in order by one shell. The first failure ends the script, also before `&&` or a pipe.", presence = Field.Presence.REQUIRED, format = Format.FILLED, max = 1000) List<String> commands,
        @Field(doc = "The shell that runs them.", byDefault = "/bin/sh", format = Format.FILLED) String shell,
        @Field(doc = "False leaves only `set -e`, which ignores a failure before `&&` or a pipe, and in the background. True also ends the script at an entry whose test is false.") Optional<Boolean> strict) {

    private static final String OR_REFUSE = "else echo \"highlander: $0 has no pipefail, which a strict script with a pipe needs; set script.shell to /bin/bash\" >&2; exit 2; ";
    /** The status is tested in a command of its own, because {@code ||} after the group would turn {@code set -e} off inside it. */
    private static final String STRICT_ENTRY = "{ :; %s\n}; hl_status=$?; [ $hl_status -eq 0 ] || exit $hl_status\n";

    /** Returns the container's command. */
    public List<String> command() {
        return List.of(shell);
    }

    /**
     * Returns the container's arguments: the whole script as one, with {@code set -e}. A fingerprint is taken of these. The
     * controller adds checks where {@code set -e} would miss a failure.
     */
    public List<String> args() {
        String text = String.join("\n", commands) + "\n";
        if (strict.orElse(false)) {
            text = "if (set -o pipefail) 2>/dev/null; then set -o pipefail; "
                    + (new ShellCommands(text).hasPipe() ? OR_REFUSE : "") + "fi\n"
                    + commands.stream().map(STRICT_ENTRY::formatted).collect(Collectors.joining());
        }
        return List.of("-c", "set -e\n" + text);
    }
}
