package dev.highlander.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The incompatible changes that the next release makes on purpose. The header of their file describes its lines. */
record DeliberateBreaks(String recorded, String changelog) {
    static final String FILE = "lab/compatibility/release/src/test/snapshots/deliberate-breaks.txt";
    private static final String UNDOCUMENTED = "undocumented";

    static DeliberateBreaks ofWorkingTree() throws IOException {
        Path home = Build.current().home();
        return new DeliberateBreaks(Files.readString(home.resolve(FILE)),
                Files.readString(home.resolve("CHANGELOG.md")));
    }

    /** Compares what a check has found with its records. Returns one line for each break or record that needs an edit. */
    List<String> problems(String check, Collection<String> found) {
        List<String> unrecorded = new ArrayList<>(found);
        List<String> problems = new ArrayList<>();
        for (String line : recorded.lines().toList()) {
            String[] fields = line.split("\t", -1);
            if (line.isBlank() || line.startsWith("#") || (fields.length == 3 && !fields[0].equals(check))) {
                continue;
            }
            if (fields.length != 3 || fields[2].isBlank()) {
                problems.add("expected a check, a break and its entry, with tabs between: " + line);
            } else if (!unrecorded.remove(fields[1])) {
                problems.add("recorded, but not found; remove the line: " + fields[1]);
            } else if (!fields[2].equals(UNDOCUMENTED) && !breakingEntries().contains(fields[2])) {
                problems.add("the changelog's Unreleased has no `" + fields[2] + "` under Breaking: " + fields[1]);
            }
        }
        unrecorded.forEach(change -> problems.add(check + "\t" + change));
        return problems;
    }

    private String breakingEntries() {
        return section(section(changelog, "## Unreleased", "\n## "), "### Breaking", "\n### ");
    }

    private static String section(String text, String heading, String nextHeading) {
        int start = text.indexOf(heading);
        if (start < 0) {
            return "";
        }
        int end = text.indexOf(nextHeading, start);
        return end < 0 ? text.substring(start) : text.substring(start, end);
    }
}
