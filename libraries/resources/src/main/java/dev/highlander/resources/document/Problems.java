package dev.highlander.resources.document;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects a document's validation problems, so that all are reported at once. Beyond {@value #LIMIT} problems, it only
 * counts them. Not thread-safe.
 */
public final class Problems {
    private static final int LIMIT = 200;

    private final List<Problem> found = new ArrayList<>();
    private int left;
    private boolean errors;

    /** Adds a problem. */
    public void add(Problem problem) {
        errors |= problem.severity() == Problem.Severity.ERROR;
        if (found.size() < LIMIT) {
            found.add(problem);
        } else {
            left++;
        }
    }

    /** Returns whether the document must be refused. */
    public boolean hasErrors() {
        return errors;
    }

    /**
     * Returns the problems in the order in which they were found. If the limit was exceeded, a last entry says how many
     * were omitted.
     */
    public List<Problem> list() {
        List<Problem> all = new ArrayList<>(found);
        if (left > 0) {
            all.add(Problem.missing(found.getLast().at(), "", left + " more problems are not shown"));
        }
        return List.copyOf(all);
    }
}
