package dev.highlander.guard.gate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One line of the gate's source, changed. {@code line} counts from 1. */
record GateMutant(String file, String function, int line, String change, String text) {

    static final Path SOURCES = Path.of("src/main/c");

    private static final Pattern CONDITION = Pattern.compile("( +(?:} else )?if \\()(.*)(\\) \\{.*)");
    /** An assignment or a call. Messages are left alone, and so are forks: a signal to the PID 0 would reach other tests. */
    private static final Pattern STATEMENT = Pattern
            .compile(" +(?!say\\(|fail\\(|.*fork\\()[\\w.>\\[\\]-]+( \\|?= |\\().*;( //.*)?");

    /** Makes each condition of a function true and false, and removes each of its assignments and calls. */
    static List<GateMutant> of(String file, String function) throws IOException {
        List<String> lines = Files.readAllLines(SOURCES.resolve(file));
        List<GateMutant> mutants = new ArrayList<>();
        boolean inside = false;
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1);
            inside = line.matches("\\w.* " + function + "\\(.*\\{") || (inside && !line.equals("}"));
            Matcher condition = CONDITION.matcher(line);
            if (inside && condition.matches()) {
                mutants.add(new GateMutant(file, function, number, "true", condition.replaceFirst("$1($2) || 1$3")));
                mutants.add(new GateMutant(file, function, number, "false", condition.replaceFirst("$1($2) && 0$3")));
            } else if (inside && STATEMENT.matcher(line).matches()) {
                mutants.add(new GateMutant(file, function, number, "removed", ""));
            }
        }
        if (mutants.isEmpty()) {
            throw new IOException(file + " has no function " + function + " to mutate; correct build/mutation-groups");
        }
        return mutants;
    }

    String source() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(SOURCES.resolve(file)));
        lines.set(line - 1, text);
        return String.join("\n", lines) + "\n";
    }
}
