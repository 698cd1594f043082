package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Processes that elect a leader. Prints and records the start and the end of each term. */
final class Replicas {
    private static final Pattern GAIN = Pattern.compile("(?:leads|acts as \\S+) with epoch (\\d+)");
    private static final Pattern NOT_LEADING = Pattern.compile("no more|no longer");

    private final DemoRun run;
    private final Map<String, String> environment;
    private final Map<String, Child> processes = new HashMap<>();
    private final Set<String> started = ConcurrentHashMap.newKeySet();
    private final Set<Term> ended = ConcurrentHashMap.newKeySet();
    private final List<Term> terms = new CopyOnWriteArrayList<>();

    record Term(String leader, long epoch) {}

    Replicas(DemoRun run, Map<String, String> environment) {
        this.run = run;
        this.environment = environment;
    }

    void start(String id, List<String> arguments) throws IOException {
        started.remove(id);
        processes.put(id, run.start(id, Stream.concat(arguments.stream(), Stream.of("--id", id)).toList(), environment,
                line -> read(id, line)));
    }

    /** Takes a line of a replica's output. Those about the election have the form {@code TIME  ID TEXT}. */
    void read(String id, String line) {
        started.add(id);
        int start = line.indexOf("  " + id + " ");
        if (start < 0) {
            return;
        }
        Matcher gain = GAIN.matcher(line);
        if (NOT_LEADING.matcher(line).find()) {
            run.say(line.substring(start).strip());
            terms.stream().filter(term -> term.leader().equals(id)).forEach(ended::add);
        } else if (gain.find()) {
            run.say(line.substring(start).strip());
            terms.add(new Term(id, Long.parseLong(gain.group(1))));
        }
    }

    /** Waits until all replicas run and one leads with an epoch above this one. */
    Term awaitLeaderAbove(long epoch) throws ElectionException, InterruptedException {
        run.await("a leader", () -> started.containsAll(processes.keySet()) && !terms.isEmpty()
                && terms.getLast().epoch() > epoch && !ended.contains(terms.getLast()));
        return terms.getLast();
    }

    Child process(Term term) {
        return Objects.requireNonNull(processes.get(term.leader()));
    }

    /** Lets a frozen leader continue, and waits until it has noticed that its term is over. */
    void resume(Term term) throws IOException, ElectionException, InterruptedException {
        run.say("resuming " + term.leader());
        process(term).thaw();
        run.await(term.leader() + " to step down", () -> ended.contains(term));
    }

    void checkEpochs() {
        List<Long> epochs = terms.stream().map(Term::epoch).toList();
        run.check(epochs.equals(epochs.stream().distinct().sorted().toList()),
                "each leader had a higher epoch than the one before: " + epochs);
    }
}
