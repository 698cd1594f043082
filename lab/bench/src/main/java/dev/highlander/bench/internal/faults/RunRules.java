package dev.highlander.bench.internal.faults;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.bench.internal.faults.Evidence.HistoryEntry;
import dev.highlander.bench.internal.faults.Evidence.Missed;
import dev.highlander.bench.internal.faults.Evidence.Program;
import dev.highlander.bench.internal.faults.Findings.Rule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A job's runs stay within their attempts, each due time has run or was reported, and the history has what has run. */
final class RunRules {
    /** A run that is due later than this before the test's end may not be over. */
    private static final double UNFINISHED = 30;
    /** The leader learns of a resumption a little after the command has returned. */
    private static final double AFTER_RESUMPTION = 10;
    private static final Set<String> FAILURES = Set.of("Failed", "TimedOut", "Interrupted");

    private final Evidence evidence;
    private final Program job;
    private final Findings findings;
    private final Map<String, List<Copy>> attempts = new TreeMap<>();
    private final Map<String, HistoryEntry> history = new HashMap<>();
    private final List<Missed> missed;

    RunRules(Evidence evidence, Program job, Findings findings) {
        this.evidence = evidence;
        this.job = job;
        this.findings = findings;
        for (Copy copy : evidence.copiesOf(job)) {
            attempts.computeIfAbsent(copy.run(), _ -> new ArrayList<>()).add(copy);
        }
        for (HistoryEntry entry : evidence.history) {
            if (entry.job().equals(job.name())) {
                history.put(entry.run(), entry);
            }
        }
        missed = evidence.missed.stream().filter(report -> report.job().equals(job.name())).toList();
    }

    void check() {
        attempts.forEach(this::checkRun);
        for (HistoryEntry entry : history.values()) {
            boolean succeeded = attempts.getOrDefault(entry.run(), List.of()).stream()
                    .anyMatch(copy -> copy.end() == Copy.End.SUCCEEDED);
            if (entry.result().equals("Succeeded") && !succeeded) {
                findings.violate(Rule.WRONG_HISTORY, entry + ", but no attempt has exited with 0");
            }
        }
        for (Missed report : missed) {
            if (attempts.containsKey(runAt(report.time()))) {
                findings.violate(Rule.RAN_BUT_REPORTED_MISSED, job.name() + " for " + runAt(report.time()));
            }
        }
        NavigableSet<Long> due = dueTimes();
        for (long time : due.headSet((long) (evidence.ended - UNFINISHED))) {
            checkDueTime(time, due);
        }
    }

    /** An interval counts from the job's creation or resumption, so the times that are known anchor the others. */
    private NavigableSet<Long> dueTimes() {
        NavigableSet<Long> known = new TreeSet<>();
        Stream.concat(attempts.keySet().stream(), history.keySet().stream()).filter(run -> !run.startsWith("manual"))
                .forEach(run -> known.add(Instant.parse(run).getEpochSecond()));
        missed.forEach(report -> known.add(report.time()));
        NavigableSet<Long> due = new TreeSet<>();
        for (long anchor : known) {
            long next = requireNonNullElse(known.higher(anchor), (long) evidence.ended);
            for (long time = anchor; time < next; time += job.period()) {
                due.add(time);
            }
        }
        return due;
    }

    private void checkRun(String run, List<Copy> copies) {
        if (copies.size() > job.backoffLimit() + 1) {
            findings.violate(Rule.TOO_MANY_ATTEMPTS, copies.toString());
        }
        if (copies.getLast().lastSeen() > evidence.ended - UNFINISHED) {
            return;
        }
        HistoryEntry entry = history.get(run);
        if (entry == null) {
            findings.violate(Rule.WRONG_HISTORY, "the history lacks " + copies);
        } else if (entry.attempts() < copies.size() || Set.of("Waiting", "Running").contains(entry.result())) {
            findings.violate(Rule.WRONG_HISTORY, entry + ", after " + copies);
        } else if (copies.getLast().end() == Copy.End.SUCCEEDED && !entry.result().equals("Succeeded")) {
            findings.count("runs whose success never reached the leader");
        }
    }

    private void checkDueTime(long time, NavigableSet<Long> due) {
        HistoryEntry entry = history.get(runAt(time));
        if (attempts.containsKey(runAt(time))) {
            findings.count("due times: ran");
        } else if (entry != null && FAILURES.contains(entry.result())) {
            findings.count("due times: reported as failed");
        } else if (isReportedAsMissed(time, due)) {
            findings.count("due times: reported as missed");
        } else if (isSuspended((double) time)) {
            findings.count("due times: suspended");
        } else {
            findings.violate(Rule.LOST_TIME, job.name() + " for " + runAt(time) + " neither ran nor was reported");
        }
    }

    /** "And earlier ones" reaches back to the previous time that ran. */
    private boolean isReportedAsMissed(long time, NavigableSet<Long> due) {
        for (long later : due.tailSet(time)) {
            if (attempts.containsKey(runAt(later))) {
                break;
            }
            for (Missed report : missed) {
                if (report.time() == later && (later == time || report.andEarlier())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The first time after a resumption is a whole period later. */
    private boolean isSuspended(double time) {
        return evidence.commands.stream().anyMatch(command -> command.kind().equals("suspend")
                && command.target().equals(job.name())
                && command.touches(time - job.period() - AFTER_RESUMPTION, time));
    }

    private static String runAt(long time) {
        return Instant.ofEpochSecond(time).toString();
    }
}
