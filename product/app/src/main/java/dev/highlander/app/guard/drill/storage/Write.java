package dev.highlander.app.guard.drill.storage;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One attempt of the writer on the old node.
 *
 * @param uptime the node's, when the attempt ended
 * @param error the operating system's message, if it failed
 */
record Write(long number, boolean acknowledged, Duration uptime, String error) {
    private static final Pattern LINE = Pattern.compile("(?m)^(ok|failed) (\\d{1,18}) (\\d{1,12}) (.*)\n");

    /** Parses the observer's log, which also has its own connection errors. */
    static List<Write> parse(String log) {
        return LINE.matcher(log).results().map(line -> new Write(Long.parseLong(line.group(2)),
                line.group(1).equals("ok"), Duration.ofSeconds(Long.parseLong(line.group(3))), line.group(4))).toList();
    }
}
