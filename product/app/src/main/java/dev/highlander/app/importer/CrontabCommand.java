package dev.highlander.app.importer;

import dev.highlander.host.ShellWords;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The command field of a crontab.
 *
 * @param text what the shell runs
 * @param input its standard input: what follows the first unescaped {@code %}, in which each further one is a line break
 */
record CrontabCommand(String text, String input) {
    private static final Pattern BOURNE_SHELL = Pattern.compile("(.*/)?(|a|ba|da|k|z)sh");
    private static final Pattern QUOTED = Pattern.compile("\\\\.|'[^']*'|\"[^\"]*\"");
    /** It includes {@code &>}, which dash reads as {@code &} and {@code >}. */
    private static final Pattern BACKGROUND = Pattern.compile("(?<![&<>|])&(?!&)");
    private static final Pattern PREPARATION = Pattern
            .compile("(cd|test|\\[+|if|\\.|source|sleep|command|export|umask)\\s.*");
    /** Wrappers, interpreters, options, numbers, assignments and lock files. */
    private static final Pattern NO_NAME = Pattern.compile(
            "(.*/)?(then|exec|env|nice|ionice|nohup|flock|timeout|sudo|chronic|run-parts|sh|bash|perl|node|ruby|(php|python)[0-9.]*)|[-0-9].*|.*=.*|.*\\.lock");
    private static final int MAX_NAME_LENGTH = 40;

    static CrontabCommand parse(String field) {
        StringBuilder text = new StringBuilder();
        StringBuilder input = new StringBuilder();
        boolean inInput = false;
        for (int i = 0; i < field.length(); i++) {
            StringBuilder part = inInput ? input : text;
            char next = field.charAt(i);
            if (next == '\\' && i + 1 < field.length()) {
                char escaped = field.charAt(++i);
                part.append(escaped == '%' || (escaped == '\\' && !inInput) ? "" : "\\").append(escaped);
            } else if (next == '%' && !inInput) {
                inInput = true;
            } else {
                part.append(next == '%' ? '\n' : next);
            }
        }
        return new CrontabCommand(text.toString(),
                input + (input.isEmpty() || input.toString().endsWith("\n") ? "" : "\n"));
    }

    /** The shell of the whole script, which must know {@code set -e}. */
    static String scriptShell(String shell) {
        return BOURNE_SHELL.matcher(shell).matches() ? shell : "/bin/sh";
    }

    /** The entries of a script that runs it as cron does: on past a failure, and without killing what it has started in the background. */
    List<String> script(String shell) {
        boolean bourne = scriptShell(shell).equals(shell);
        List<String> entries = bourne && BACKGROUND.matcher(unquoted()).find()
                ? List.of(text, "hl_status=$?; wait; exit $hl_status")
                : List.of(text);
        if (bourne && input.isEmpty()) {
            return Stream.concat(Stream.of("set +e"), entries.stream()).toList();
        }
        return List.of(new CrontabCommand(String.join("\n", entries), input).through(shell));
    }

    /** A workload name after the program that does the work. */
    String name() {
        return Stream.of(unquoted().split("&&|[|;]", -1)).map(String::strip)
                .filter(part -> !PREPARATION.matcher(part).matches())
                .flatMap(part -> Stream.of(part.split("\\s+", -1))).filter(word -> !isNoName(word))
                .map(word -> asName(word.substring(word.lastIndexOf('/') + 1)))
                .filter(name -> !name.isEmpty()).findFirst().orElse("job");
    }

    static boolean isNoName(String word) {
        return NO_NAME.matcher(word).matches() || word.equals("cd");
    }

    /** A word as a workload's name, without a file's extension; empty if nothing of it can be used. */
    static String asName(String word) {
        String name = word.toLowerCase(Locale.ROOT).replaceFirst("\\.[a-z]{2,3}$", "").replaceAll("[^a-z0-9]+", "-");
        return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).replaceAll("^-|-$", "");
    }

    /** A line for a Bourne shell that gives the command its input, and has {@code shell} run it. */
    String through(String shell) {
        return (input.isEmpty() ? "" : "printf %s " + ShellWords.quote(input) + " | ") + ShellWords.quote(shell)
                + " -c " + ShellWords.quote(text);
    }

    /** The text without what is quoted or escaped. */
    String unquoted() {
        return QUOTED.matcher(text).replaceAll("");
    }
}
