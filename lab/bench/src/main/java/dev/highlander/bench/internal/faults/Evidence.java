package dev.highlander.bench.internal.faults;

import dev.highlander.bench.internal.faults.Copy.End;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one random fault test has left. Each line of its file is one of these, and times are seconds since 1970:
 *
 * <pre>
 * lease SECONDS                       of the leaders and the programs; 15 without this line
 * worker NAME failover|tied
 * job NAME failover|tied PERIOD BACKOFF_LIMIT
 * began TIME                          the first action
 * settled TIME RELEASE                from now on, everything must run that release
 * ended TIME                          the reports below were read after this
 * fault|command BEGIN END KIND TARGET
 * record TIME SERVER PROGRAM COPY started RELEASE RUN | alive | overlap | terminated | exited CODE
 * history JOB RUN RESULT ATTEMPTS
 * missed JOB RFC3339 only|and-earlier
 * healthy ASKED_SERVER PROGRAM true|false
 * placed ASKED_SERVER PROGRAM SERVER
 * </pre>
 */
final class Evidence {
    /** A worker has the period 0. */
    record Program(String name, boolean failsOver, long period, int backoffLimit) {
        boolean isWorker() {
            return period == 0;
        }
    }

    /** A fault or a command. Its target is a server, a program, or the database. */
    record Action(double begin, double end, String kind, String target) {
        /** Whether it was going on at some moment between two times. */
        boolean touches(double from, double to) {
            return begin <= to && end >= from;
        }
    }

    record HistoryEntry(String job, String run, String result, int attempts) {}

    record Missed(String job, long time, boolean andEarlier) {}

    /** What one server says of a program. */
    record Statement(String askedServer, String program, String value) {}

    final List<Program> programs = new ArrayList<>();
    final List<Action> faults = new ArrayList<>();
    final List<Action> commands = new ArrayList<>();
    final List<HistoryEntry> history = new ArrayList<>();
    final List<Missed> missed = new ArrayList<>();
    final List<Statement> health = new ArrayList<>();
    final List<Statement> placements = new ArrayList<>();
    private final Map<String, Copy> copies = new LinkedHashMap<>();
    double lease = 15;
    double began;
    double settled;
    double ended;
    String lastRelease = "";

    private Evidence() {}

    /** @throws IllegalArgumentException if a line is malformed, or the test has not reached its end */
    static Evidence parse(List<String> lines) {
        Evidence evidence = new Evidence();
        for (String line : lines) {
            try {
                evidence.add(line.split(" ", -1));
            } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
                throw new IllegalArgumentException("cannot read the line '" + line + "': " + e.getMessage(), e);
            }
        }
        if (evidence.programs.isEmpty() || evidence.began == 0 || evidence.settled == 0 || evidence.ended == 0) {
            throw new IllegalArgumentException("the evidence needs programs, and the lines began, settled and ended");
        }
        return evidence;
    }

    /** In the order of their starts. */
    List<Copy> copiesOf(Program program) {
        return copies.values().stream().filter(copy -> copy.program().equals(program.name()))
                .sorted(Comparator.comparingDouble(Copy::started)).toList();
    }

    /** Whether a copy was running when the test ended. */
    boolean isAlive(Copy copy) {
        return copy.lastSeen() >= ended || (copy.end() == End.NONE && copy.lastSeen() > ended - 3);
    }

    static String format(double time) {
        return Instant.ofEpochMilli((long) (time * 1000)).toString();
    }

    private void add(String[] words) {
        switch (words[0]) {
            case "lease" -> lease = Double.parseDouble(words[1]);
            case "worker" -> programs.add(new Program(words[1], words[2].equals("failover"), 0, 0));
            case "job" -> programs.add(new Program(words[1], words[2].equals("failover"), Long.parseLong(words[3]),
                    Integer.parseInt(words[4])));
            case "began" -> began = Double.parseDouble(words[1]);
            case "settled" -> {
                settled = Double.parseDouble(words[1]);
                lastRelease = words[2];
            }
            case "ended" -> ended = Double.parseDouble(words[1]);
            case "fault" -> faults.add(action(words));
            case "command" -> commands.add(action(words));
            case "record" -> addRecord(words);
            case "history" -> history.add(new HistoryEntry(words[1], words[2], words[3], Integer.parseInt(words[4])));
            case "missed" -> missed.add(
                    new Missed(words[1], Instant.parse(words[2]).getEpochSecond(), words[3].equals("and-earlier")));
            case "healthy" -> health.add(new Statement(words[1], words[2], words[3]));
            case "placed" -> placements.add(new Statement(words[1], words[2], words[3]));
            default -> throw new IllegalArgumentException("its first word is unknown");
        }
    }

    private static Action action(String[] words) {
        return new Action(Double.parseDouble(words[1]), Double.parseDouble(words[2]), words[3], words[4]);
    }

    private void addRecord(String[] words) {
        double time = Double.parseDouble(words[1]);
        String id = words[4];
        if (words[5].equals("started")) {
            copies.put(id, new Copy(words[3], words[2], words[6], words[7], time, time, End.NONE, false));
            return;
        }
        Copy copy = copies.get(id);
        if (copy == null) {
            throw new IllegalArgumentException("its copy has not started");
        }
        copies.put(id, switch (words[5]) {
            case "alive" -> copy.seen(time, End.NONE);
            case "overlap" -> copy.overlapping();
            case "terminated" -> copy.seen(time, End.TERMINATED);
            case "exited" -> copy.seen(time, words[6].equals("0") ? End.SUCCEEDED : End.FAILED);
            default -> throw new IllegalArgumentException("its event is unknown");
        });
    }
}
