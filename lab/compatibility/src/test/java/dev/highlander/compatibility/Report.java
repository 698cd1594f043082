package dev.highlander.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a program reports in the Test Anything Protocol.
 *
 * @param results what it tried, in order
 * @param whole whether it came to its end: the plan, which it says last, has all results
 * @param rest what it said after the last result
 */
record Report(List<Result> results, boolean whole, String rest) {
    private static final Pattern RESULT = Pattern.compile("(not )?ok \\d+ - (.*?)(?: # SKIP (.*))?");

    /**
     * One thing that was tried.
     *
     * @param missing what this machine lacks for it, or null if it could be tried
     * @param details why it failed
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
