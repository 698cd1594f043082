package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One line of a crontab as a host program, which needs to say little: its defaults are cron's. */
record HostJob(CrontabCommand command, Map<String, String> variables) {
    /** The same as the node gives to a host program. */
    private static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final String DEFAULT_SHELL = "/bin/sh";
    private static final Pattern ENDS_WITH_GREP = Pattern
            .compile("(?<!\\|)\\|\\s*+(\\S*/)?[ef]?grep\\s([^|;&]|(?<=>)&)*+$");
    private static final Pattern BEGINS_WITH_TEST = Pattern.compile("(test|\\[+|command -v)\\s[^;]*&&.*");
    private static final Pattern BARE_WORD_FIRST = Pattern.compile("([a-z_][-a-z0-9_]*)\\s+[/a-z].*");
    private static final Set<String> SHELL_WORDS = Set.of("case", "cd", "command", "eval", "exec", "export", "for",
            "hash",
            "if", "read", "set", "source", "time", "trap", "type", "ulimit", "umask", "unset", "until", "while");

    /** Adds directory, variables and command to a spec. See {@link CrontabSchedule#weekdayCheck}. */
    void addTo(ObjectNode spec, Optional<String> weekdayCheck) throws NotImportable {
        Map<String, String> environment = new LinkedHashMap<>(variables);
        environment.keySet().removeAll(Set.of("CRON_TZ", "RANDOM_DELAY", "LOGNAME"));
        environment.remove("MAILTO", "");
        environment.remove("SHELL", DEFAULT_SHELL);
        if (environment.containsKey("HOME")) {
            spec.put("workingDir", environment.get("HOME"));
        }
        Dollars dollars = new Dollars(variables.keySet());
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            dollars.putVariable(spec, variable.getKey(), variable.getValue());
        }

        String shell = variables.getOrDefault("SHELL", DEFAULT_SHELL);
        String text = command.text();
        if (weekdayCheck.isPresent() || !command.input().isEmpty()) {
            text = weekdayCheck.map(check -> "set -e; " + check + "; ").orElse("") + command.through(shell);
            shell = DEFAULT_SHELL;
        }
        if (!Dollars.needScript(text)) {
            spec.putArray("command").add(shell).add("-c").add(dollars.escape(text));
        } else if (CrontabCommand.scriptShell(shell).equals(shell)) {
            dollars.putScript(spec, shell, List.of("set +e", text));
        } else {
            dollars.putScript(spec, DEFAULT_SHELL, List.of("exec " + command.through(shell)));
        }
    }

    /** What would make its runs fail, although cron has never complained of the line. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        String text = command.unquoted();
        if (ENDS_WITH_GREP.matcher(text).find()) {
            warnings.add(
                    "the command ends with `grep`, so its run fails whenever no line is left; append `|| true`, or remove the filter");
        }
        if (BEGINS_WITH_TEST.matcher(text).matches() && !text.contains("||")) {
            warnings.add("the run fails whenever the test before `&&` is false; write `if TEST; then COMMAND; fi`");
        }
        Matcher first = BARE_WORD_FIRST.matcher(command.text());
        if (first.matches() && !SHELL_WORDS.contains(first.group(1)) && !isProgram(first.group(1))) {
            warnings.add("`" + first.group(1)
                    + "` is no program of this machine; if the file has a user column, pass --system");
        }
        return warnings;
    }

    private boolean isProgram(String name) {
        return Stream.of(variables.getOrDefault("PATH", DEFAULT_PATH).split(":", -1))
                .anyMatch(directory -> new File(directory, name).isFile());
    }
}
