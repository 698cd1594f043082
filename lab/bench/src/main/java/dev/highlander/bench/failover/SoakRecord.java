package dev.highlander.bench.failover;

import dev.highlander.bench.failover.CronChecker.Note;
import dev.highlander.bench.failover.CronChecker.Unreported;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.LeakDetector.Subject;
import dev.highlander.bench.failover.LeakDetector.Usage;
import dev.highlander.bench.failover.StatusChecker.Actual;
import dev.highlander.bench.failover.StatusReader.Reading;
import dev.highlander.bench.failover.StatusReader.Status;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Collects a soak test's observations, and derives its verdicts and timeline. Thread-safe, as the only reader of the
 * heartbeat files.
 */
final class SoakRecord {
    static final Duration STATUS_LIMIT = FailoverOptions.LEASE.multipliedBy(2);
    /** A scheduled time that is this old has completed, unless the cron job is behind. */
    private static final Duration CRON_LAG = CronChecker.RUN.plusSeconds(20);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SS", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final Witness witness;
    private final Instant boot;
    private final Consumer<String> progress;
    // The following fields are guarded by this.
    private final StatusChecker statuses = new StatusChecker(STATUS_LIMIT);
    private final LeakDetector growth = new LeakDetector();
    private final List<Unreported> unreported = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, String> lastTexts = new HashMap<>();
    private final Map<String, String> podNames = new HashMap<>();
    private final List<Duration> recoveries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private Instant cronAfter;
    private Instant cronUntil;
    private boolean recovered;

    private record Entry(Duration at, String subject, String text) {}

    SoakRecord(Witness witness, Instant now, Consumer<String> progress) {
        this.witness = witness;
        this.boot = now.minus(witness.now());
        this.progress = progress;
        this.cronAfter = now;
        this.cronUntil = now;
    }

    /** Adds a line to the timeline, and shows it as progress. */
    synchronized void tell(String subject, String text) {
        entries.add(new Entry(witness.now(), subject, text));
        progress.accept(line(entries.getLast()));
    }

    /** The cron job exists, so every later time is due. */
    synchronized void cronCreated() {
        cronAfter = now();
    }

    synchronized void faultBegins(String description) {
        recovered = false;
        tell("FAULT", description);
    }

    synchronized void add(Unreported fault) {
        unreported.add(fault);
    }

    /** Records a full recovery, with the time since the fault ended, if there was one. */
    synchronized void recovered(Optional<Duration> afterFault) {
        recovered = true;
        cronUntil = now().minus(CRON_LAG);
        afterFault.ifPresent(recoveries::add);
        tell("soak", afterFault.map(length -> "recovered after " + length.toSeconds() + " s").orElse("all running"));
    }

    /** Records a failure that ends the soak test. */
    synchronized void fail(String why) {
        failures.add(why);
        tell("VIOLATION", why);
    }

    /** Counts the cron times up to now as due, although the cluster has not recovered. */
    synchronized void notRecovered(String why) {
        cronUntil = now().minus(CRON_LAG);
        fail(why);
    }

    synchronized void add(Reading reading) {
        reading.pods().forEach(pod -> podNames.put(pod.getMetadata().getUid(), pod.getMetadata().getName()));
        noteChange("leader",
                reading.leader().getMetadata().getName() + " on " + reading.leader().getSpec().getNodeName());
        for (Status status : reading.statuses()) {
            noteChange(status.subject(), "%s, %s, %s, holder '%s'".formatted(status.phase(),
                    status.reported().active() ? "active" : "inactive",
                    status.reported().healthy() ? "healthy" : "unhealthy", status.reported().holder()));
            boolean isCron = status.workload() == SoakWorkload.CRON;
            String holder = running(status.workload()).map(this::podName).orElse("");
            boolean spared = status.workload() == SoakWorkload.STEADY
                    || (recovered && !(isCron && cron().isLate(cronAfter, now())));
            Actual actual = new Actual(holder, isCron, spared && !reading.isUnreadyWithItsNode(holder));
            statuses.compare(witness.now(), status.subject(), status.reported(), actual)
                    .ifPresent(violation -> tell("VIOLATION", violation));
        }
    }

    synchronized void noReading(String why) {
        statuses.suspend();
        noteChange("leader", "none: " + why);
    }

    synchronized void add(Duration at, Map<Subject, Usage> usage) {
        growth.add(at, usage);
    }

    synchronized Optional<Instance> running(SoakWorkload workload) {
        return witness.running(workload.id());
    }

    /**
     * Whether all due cron runs have completed, with a margin of five seconds beyond what {@link #recovered} counts as
     * due.
     */
    synchronized boolean cronHasCaughtUp() {
        return cron().incomplete(cronAfter, now().minus(CRON_LAG).plusSeconds(5)).isEmpty();
    }

    synchronized boolean statusesAreRight() {
        return statuses.allAreRight();
    }

    synchronized List<Verdict> verdicts() {
        Map<String, List<Instance>> instances = new LinkedHashMap<>();
        Map<String, List<Instance>> containers = new LinkedHashMap<>();
        for (SoakWorkload workload : SoakWorkload.values()) {
            if (workload.hasSidecars()) {
                containers.put(workload.id(),
                        workload.programs().stream().flatMap(program -> instances(program).stream()).toList());
            }
            workload.programs().forEach(program -> instances.put(program, instances(program)));
        }
        return List.of(overlap(instances), wholePods(containers), cron().verdict(cronAfter, cronUntil),
                statuses.verdict(), growth.verdict(),
                new Verdict("recovery", "from %s faults, within %s s of their end".formatted(recoveries.size(),
                        recoveries.stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO).toSeconds()),
                        List.copyOf(failures)));
    }

    /** Checks that no two instances of a workload's program overlapped. */
    static Verdict overlap(Map<String, List<Instance>> instances) {
        return new Verdict("overlap",
                instances.values().stream().mapToInt(List::size).sum() + " starts of " + instances.size() + " programs",
                instances.entrySet().stream().filter(entry -> History.overlap(entry.getValue()).isPositive())
                        .map(entry -> entry.getKey() + " ran twice for " + History.overlap(entry.getValue()).toMillis()
                                + " ms")
                        .toList());
    }

    /** Checks that containers from different pods of a workload never overlapped. */
    static Verdict wholePods(Map<String, List<Instance>> containers) {
        List<String> violations = new ArrayList<>();
        containers.forEach((workload, all) -> {
            for (Instance one : all) {
                all.stream()
                        .filter(other -> one.pod().compareTo(other.pod()) < 0
                                && one.first().compareTo(other.last()) < 0 && other.first().compareTo(one.last()) < 0)
                        .forEach(other -> violations.add("%s ran containers in the pods %s and %s at once"
                                .formatted(workload, one.pod(), other.pod())));
            }
        });
        return new Verdict("pods", containers.values().stream().mapToInt(List::size).sum() + " starts of containers in "
                + containers.values().stream().flatMap(List::stream).map(Instance::pod).distinct().count() + " pods",
                violations.stream().distinct().toList());
    }

    /** Faults, heartbeats and statuses in the order of time, and then the processes' usage. */
    synchronized String timeline() {
        List<Entry> all = new ArrayList<>(entries);
        for (SoakWorkload workload : SoakWorkload.values()) {
            for (String program : workload.programs()) {
                for (Instance instance : instances(program)) {
                    String where = podName(instance) + " on " + instance.node();
                    all.add(new Entry(instance.first(), program, "first heartbeat of " + where));
                    all.add(new Entry(instance.last(), program, "last heartbeat of " + where));
                }
            }
        }
        cron().notes().forEach(note -> all.add(new Entry(note.at(), SoakWorkload.CRON.id(),
                (note.completed() ? "completed " : "started ") + note.scheduled())));
        return all.stream().sorted(Comparator.comparing(Entry::at)).map(entry -> line(entry) + "\n")
                .collect(Collectors.joining()) + "\nResident MiB/descriptors, about once a minute:\n" + growth.table();
    }

    private void noteChange(String subject, String text) {
        if (!text.equals(lastTexts.put(subject, text))) {
            entries.add(new Entry(witness.now(), subject, text));
        }
    }

    private CronChecker cron() {
        return new CronChecker(witness.cronNotes(SoakWorkload.CRON.id()).stream().map(Note::parse).toList(),
                unreported);
    }

    private List<Instance> instances(String program) {
        return witness.history(program).between(Duration.ZERO, witness.now());
    }

    private String podName(Instance instance) {
        return podNames.getOrDefault(instance.pod(), instance.pod());
    }

    private Instant now() {
        return boot.plus(witness.now());
    }

    private String line(Entry entry) {
        return "%s  %-22s %s".formatted(TIME.format(boot.plus(entry.at)), entry.subject, entry.text);
    }
}
