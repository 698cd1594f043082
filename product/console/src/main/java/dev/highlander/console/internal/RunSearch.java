package dev.highlander.console.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/**
 * {@code GET /api/runs}: the runs of several cron jobs, the newest first. Each job's history is read from the API server.
 *
 * @param since selects, with {@code until}, the runs that were active at any time in between
 * @param results in lower case; empty for all
 * @param filter in lower case: a part of a job's name, or the start of a run's name
 */
record RunSearch(Instant since, Instant until, Set<String> results, String filter, int limit) {
    static final String PATH = "/api/runs";
    static final List<String> RESULTS = List.of("succeeded", "failed", "timedout", "interrupted", "stopped", "running",
            "waiting");
    static final int DEFAULT_LIMIT = 1000;
    static final int MAX_LIMIT = 10_000;
    private static final Set<String> FAILURES = Set.of("failed", "timedout", "interrupted");
    private static final int CONCURRENT_READS = 4;

    /**
     * The response.
     *
     * @param matches how many runs there would be without the limit
     * @param counts the runs of that time by result, whichever results are selected
     * @param problems a line for each history that could not be read
     */
    record Found(List<JsonNode> runs, int matches, Map<String, Integer> counts, List<String> problems) {}

    private record History(WorkloadControl.Name job, List<Object> runs, String problem) {}

    private record Match(Instant start, JsonNode run) {}

    /** Empty if a word of the comma-separated list is no result. {@code failed} stands for every failure. */
    static Optional<Set<String>> parseResults(String list) {
        Set<String> results = new HashSet<>(List.of(list.toLowerCase(Locale.ROOT).split(",", -1)));
        if (results.contains("failed")) {
            results.addAll(FAILURES);
        }
        return RESULTS.containsAll(results) ? Optional.of(results) : Optional.empty();
    }

    /** Whether a job or one of its runs can match a filter. A run's name is its job's, a hyphen and a suffix. */
    static boolean mayMatch(WorkloadControl.Name job, String filter) {
        return NameFilter.matches(job.namespace(), job.name(), filter) || filter.startsWith(job.name() + "-");
    }

    Found search(List<WorkloadControl.Name> jobs, WorkloadControl control) {
        PriorityQueue<Match> newest = new PriorityQueue<>(
                Comparator.comparing(Match::start).thenComparing(match -> match.run.path("name").asText()));
        Map<String, Integer> counts = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        jobs.stream().gather(Gatherers.mapConcurrent(CONCURRENT_READS, job -> read(job, control)))
                .forEachOrdered(history -> {
                    if (!history.problem.isEmpty()) {
                        problems.add(history.job + ": " + history.problem);
                    }
                    collect(history, newest, counts);
                });
        List<JsonNode> oldestFirst = new ArrayList<>();
        while (!newest.isEmpty()) {
            oldestFirst.add(newest.remove().run);
        }
        int matches = counts.entrySet().stream().filter(count -> selects(count.getKey())).mapToInt(Map.Entry::getValue)
                .sum();
        return new Found(oldestFirst.reversed(), matches, counts, problems);
    }

    private static History read(WorkloadControl.Name job, WorkloadControl control) {
        try {
            return new History(job, control.runs(job, Optional.empty()), "");
        } catch (RefusedException e) {
            return new History(job, List.of(), String.valueOf(e.getMessage()));
        }
    }

    private void collect(History history, PriorityQueue<Match> newest, Map<String, Integer> counts) {
        for (Object each : history.runs) {
            ObjectNode run = (ObjectNode) ConsoleJson.tree(each);
            Instant start = time(run, "startedAt");
            if (start.isAfter(until) || time(run, "finishedAt").isBefore(since) || !matches(history.job, run)) {
                continue;
            }
            String result = run.path("result").asText();
            counts.merge(result, 1, Integer::sum);
            if (selects(result)) {
                newest.add(new Match(start,
                        run.put("namespace", history.job.namespace()).put("workload", history.job.name())));
            }
            if (newest.size() > limit) {
                newest.remove();
            }
        }
    }

    private boolean matches(WorkloadControl.Name job, JsonNode run) {
        return NameFilter.matches(job.namespace(), job.name(), filter) || run.path("name").asText().startsWith(filter);
    }

    private boolean selects(String result) {
        return results.isEmpty() || results.contains(result.toLowerCase(Locale.ROOT));
    }

    /** A time that is missing has yet to come. */
    private static Instant time(JsonNode run, String field) {
        String text = run.path(field).asText("");
        return text.isEmpty() ? Instant.MAX : Instant.parse(text);
    }
}
