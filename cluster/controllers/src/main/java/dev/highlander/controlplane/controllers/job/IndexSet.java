package dev.highlander.controlplane.controllers.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of completion indexes, stored as ranges like a Job's status ({@code 0,2-5,7}), because a Job may have a hundred
 * thousand.
 *
 * @param ranges ascending and non-adjacent
 */
record IndexSet(List<Range> ranges) {
    static final IndexSet NONE = new IndexSet(List.of());

    /** The indexes from {@code first} to {@code last}, both included. */
    record Range(int first, int last) {}

    IndexSet {
        ranges = List.copyOf(ranges);
    }

    /**
     * Parses the status format, skipping malformed parts, which another client may have written.
     *
     * @param below the exclusive upper bound of valid indexes
     */
    static IndexSet parse(@Nullable String text, int below) {
        List<Range> read = new ArrayList<>();
        for (String part : text == null || text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int dash = part.indexOf('-', 1);
            try {
                int first = Integer.parseInt(dash < 0 ? part : part.substring(0, dash));
                int last = dash < 0 ? first : Integer.parseInt(part.substring(dash + 1));
                if (first >= 0 && first <= last && first < below) {
                    read.add(new Range(first, Math.min(last, below - 1)));
                }
            } catch (NumberFormatException _) {
                // The other parts may still be valid.
            }
        }
        return joined(read);
    }

    static IndexSet of(Collection<Integer> indexes) {
        return joined(indexes.stream().map(index -> new Range(index, index)).toList());
    }

    /** Returns the union. */
    IndexSet plus(IndexSet others) {
        if (others.ranges.isEmpty()) {
            return this;
        }
        List<Range> all = new ArrayList<>(ranges);
        all.addAll(others.ranges);
        return joined(all);
    }

    int size() {
        int size = 0;
        for (Range range : ranges) {
            size += range.last - range.first + 1;
        }
        return size;
    }

    boolean contains(int index) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Range range = ranges.get(middle);
            if (index < range.first) {
                high = middle - 1;
            } else if (index > range.last) {
                low = middle + 1;
            } else {
                return true;
            }
        }
        return false;
    }

    /** How many indexes are in both. */
    int common(IndexSet others) {
        int common = 0;
        int mine = 0;
        int theirs = 0;
        while (mine < ranges.size() && theirs < others.ranges.size()) {
            Range one = ranges.get(mine);
            Range other = others.ranges.get(theirs);
            common += Math.max(0, Math.min(one.last, other.last) - Math.max(one.first, other.first) + 1);
            if (one.last < other.last) {
                mine++;
            } else {
                theirs++;
            }
        }
        return common;
    }

    /** The lowest indexes that are not in the set, {@code count} at the most, all below {@code below}. */
    List<Integer> firstMissing(int count, int below) {
        List<Integer> missing = new ArrayList<>();
        int next = 0;
        for (Range range : ranges) {
            while (next < Math.min(range.first, below) && missing.size() < count) {
                missing.add(next++);
            }
            next = Math.max(next, range.last + 1);
        }
        while (next < below && missing.size() < count) {
            missing.add(next++);
        }
        return missing;
    }

    /** Formats the set as in a Job's status: two consecutive indexes are listed, and three or more form a range. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Range range : ranges) {
            text.append(text.isEmpty() ? "" : ",").append(range.first);
            if (range.last > range.first) {
                text.append(range.last == range.first + 1 ? ',' : '-').append(range.last);
            }
        }
        return text.toString();
    }

    private static IndexSet joined(Collection<Range> any) {
        List<Range> joined = new ArrayList<>();
        for (Range range : any.stream().sorted(Comparator.comparingInt(Range::first)).toList()) {
            Range before = joined.isEmpty() ? null : joined.getLast();
            if (before != null && range.first <= before.last + 1) {
                joined.set(joined.size() - 1, new Range(before.first, Math.max(before.last, range.last)));
            } else {
                joined.add(range);
            }
        }
        return new IndexSet(joined);
    }
}
