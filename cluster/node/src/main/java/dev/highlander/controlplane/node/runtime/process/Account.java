package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user of this machine, from any source that the name service switch has.
 *
 * @param groups all its groups, including {@code gid}
 */
record Account(String name, long uid, long gid, String home, List<Long> groups) {
    private static final String LOOKUP = "entry=$(getent passwd \"$0\") || exit $(($? + 100)); printf '%s\\n' \"$entry\" && exec id -G -- \"${entry%%:*}\"";
    private static final Pattern RESULT = Pattern
            .compile("([^:]+):[^:]*:([0-9]{1,10}):([0-9]{1,10}):.*:([^:]*):[^:]*\n([0-9][0-9 ]*)\n");
    /** For an unknown key, and for a machine without {@code getent}. The added 100 tells them from the 2 of a failed fork. */
    private static final Set<Integer> NOT_FOUND = Set.of(102, 227);

    /**
     * Finds an account by its name or its number.
     *
     * @throws IOException if the lookup fails, as when a directory server does not respond
     */
    static Optional<Account> find(String key) throws IOException, InterruptedException {
        // It would be an option, and musl's getent takes "--" for a name.
        if (key.startsWith("-")) {
            return Optional.empty();
        }
        ProgramResult result = Machine.run(List.of("sh", "-c", LOOKUP, key));
        if (NOT_FOUND.contains(result.exitCode()) && result.output().isEmpty()) {
            return Optional.empty();
        }
        Matcher fields = RESULT.matcher(result.output());
        if (!fields.matches()) {
            throw new IOException("cannot look up the account " + key + " (exit code " + result.exitCode()
                    + (Machine.couldNotStart(result) ? ": " + result.output() : "") + "); try `id " + key + "`");
        }
        return Optional.of(new Account(fields.group(1), Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)),
                fields.group(4), Stream.of(fields.group(5).strip().split(" +", -1)).map(Long::valueOf).toList()));
    }

    /** Stands in for a user ID that has no account. */
    static Account unnamed(long uid, String home) {
        return new Account(Long.toString(uid), uid, uid, home, List.of());
    }
}
