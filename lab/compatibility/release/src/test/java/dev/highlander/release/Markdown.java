package dev.highlander.release;

import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A Markdown page under construction. */
final class Markdown {
    /** A code span, which stays as it is, or a character that Markdown would interpret. */
    private static final Pattern SPECIAL = Pattern.compile("`[^`]*`|([<*\\[$])");

    private final StringBuilder text = new StringBuilder();

    /** Adds a heading or a paragraph, unless it is blank. */
    Markdown block(String markdown) {
        if (!markdown.isBlank()) {
            text.append('\n').append(markdown.stripTrailing()).append('\n');
        }
        return this;
    }

    /** Adds a table, unless it has no rows. */
    Markdown table(List<String> columns, Collection<List<String>> rows) {
        return rows.isEmpty()
                ? this
                : block(row(columns) + "|---".repeat(columns.size()) + "|\n"
                        + rows.stream().map(Markdown::row).collect(Collectors.joining()));
    }

    static String code(String value) {
        return value.isEmpty() ? "" : "`" + value + "`";
    }

    static String codes(Collection<String> values) {
        return values.stream().map(Markdown::code).collect(Collectors.joining(", "));
    }

    /** Plain text as one line of Markdown. */
    static String prose(String plain) {
        return SPECIAL.matcher(plain.strip().replaceAll("\\s+", " "))
                .replaceAll(found -> Matcher.quoteReplacement((found.group(1) == null ? "" : "\\") + found.group()));
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
