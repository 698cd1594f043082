package dev.highlander.workloads.cron.rules;

import java.time.Instant;
import java.util.AbstractList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** An immutable list of a cron job's Jobs, ordered by their start. Its indexes spare a rule for one Job a search through all others. */
final class IndexedRuns extends AbstractList<Run> implements RandomAccess {
    private final List<Run> runs;
    private final List<Run> unfinished;
    private final List<Run> unfinishedRetries;
    private final Map<String, Run> byPredecessor = new HashMap<>();

    private IndexedRuns(List<Run> unordered) {
        record Keyed(Instant start, Run run) {}
        runs = unordered.stream().map(run -> new Keyed(run.startedAt(), run))
                .sorted(Comparator.comparing(Keyed::start).thenComparing(keyed -> keyed.run().name()))
                .map(Keyed::run).toList();
        unfinished = runs.stream().filter(run -> !run.finished()).toList();
        unfinishedRetries = unfinished.stream().filter(Run::isRetry).toList();
        for (Run run : runs) {
            byPredecessor.putIfAbsent(run.annotation(Run.RETRY_OF), run);
        }
    }

    /** Orders and indexes the list, unless it is indexed already. */
    static IndexedRuns of(List<Run> runs) {
        return runs instanceof IndexedRuns indexed ? indexed : new IndexedRuns(runs);
    }

    List<Run> unfinished() {
        return unfinished;
    }

    List<Run> unfinishedRetries() {
        return unfinishedRetries;
    }

    /** The Job that repeats this one. */
    @Nullable
    Run successor(Run run) {
        return byPredecessor.get(run.uid());
    }

    @Override
    public Run get(int index) {
        return runs.get(index);
    }

    @Override
    public int size() {
        return runs.size();
    }
}
