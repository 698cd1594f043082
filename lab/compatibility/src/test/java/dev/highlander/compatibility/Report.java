package dev.highlander.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A program's parsed output in the Test Anything Protocol (TAP).
 *
 * @param results the test results, in order
 * @param whole whether the final plan line matches the number of results
 * @param rest the output after the last result
 */
record Report(List<Result> results, boolean whole, String rest) {
    private static final Pattern RESULT = Pattern.compile("(not )?ok \\d+ - (.*?)(?: # SKIP (.*))?");

    /**
     * One test's result.
     *
     * @param missing the missing prerequisite if it was skipped; otherwise null
     * @param details the failure's details
     */
    record Result(String name, boolean good, @Nullable String missing, String details) {}

    static Report of(String text) {
        List<Result> results = new ArrayList<>();
        StringBuilder details = new StringBuilder();
        boolean whole = false;
        for (String line : text.lines().toList()) {
            Matcher result = RESULT.matcher(line);
            if (result.matches()) {
                explain(results, details);
                results.add(new Result(result.group(2), result.group(1) == null, result.group(3), ""));
            } else if (line.equals("1.." + results.size())) {
                explain(results, details);
                whole = true;
            } else {
                details.append(line).append('\n');
            }
        }
        return new Report(results, whole, details.toString());
    }

    private static void explain(List<Result> results, StringBuilder details) {
        if (!results.isEmpty()) {
            Result last = results.removeLast();
            results.add(new Result(last.name(), last.good(), last.missing(), details.toString()));
        }
        details.setLength(0);
    }
}
