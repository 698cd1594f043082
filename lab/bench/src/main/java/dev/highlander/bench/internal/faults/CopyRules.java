package dev.highlander.bench.internal.faults;

import dev.highlander.bench.internal.faults.Evidence.Action;
import dev.highlander.bench.internal.faults.Evidence.Program;
import dev.highlander.bench.internal.faults.Findings.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A program never has two copies, and none is stopped without a cause that the manual names. */
final class CopyRules {
    /** A fault can stop a program one lease later. This much more allows for a busy machine. */
    private static final double AFTER_LEASE = 5;
    /** A server that has returned is a witness again after this and one lease. Until then, a second fault overlaps the first. */
    private static final double RECOVERY = 25;
    /** A shorter lease may expire before systemd has restarted {@code up}. */
    private static final double OUTLASTS_RESTART = 10;
    /** An order waits while there is no leader or no database. */
    private static final double AFTER_ORDER = 150;
    /** A copy records its life once a second, so it may have lived this much longer than it says. */
    private static final double SILENCE = 3;
    private static final Set<String> PROGRAM_FAULTS = Set.of("kill_program", "freeze_program");

    private final Evidence evidence;
    private final Program program;
    private final Findings findings;
    /** Each order explains only one stop of a worker. */
    private final List<Action> unusedOrders;

    CopyRules(Evidence evidence, Program program, Findings findings) {
        this.evidence = evidence;
        this.program = program;
        this.findings = findings;
        this.unusedOrders = new ArrayList<>(evidence.commands);
    }

    void check() {
        Copy longest = null;
        for (Copy copy : evidence.copiesOf(program)) {
            findings.count(program.isWorker() ? "starts of workers" : "attempts of runs");
            if (copy.overlapped() || (longest != null && copy.started() < longest.lastSeen())) {
                findings.violate(Rule.SECOND_COPY, copy + " started beside " + longest);
            }
            if (longest == null || copy.lastSeen() > longest.lastSeen()) {
                longest = copy;
            }
            if (!copy.hasExited() && !evidence.isAlive(copy)) {
                checkStop(copy);
            }
        }
    }

    private void checkStop(Copy copy) {
        String cause = causeOfStop(copy);
        if (cause == null) {
            findings.violate(Rule.STOP_WITHOUT_CAUSE,
                    copy + (copy.end() == Copy.End.TERMINATED ? " was terminated" : " was killed"));
        } else {
            findings.count("stop after: " + cause);
        }
    }

    private @Nullable String causeOfStop(Copy copy) {
        double earliest = copy.lastSeen();
        double latest = latestEnd(copy);
        for (Action fault : evidence.faults) {
            boolean kills = (fault.kind().equals("power") && fault.target().equals(copy.server()))
                    || (fault.kind().equals("kill_program") && fault.target().equals(program.name()));
            if (kills && fault.touches(earliest, latest)) {
                return fault.kind();
            }
        }
        double leaseBegin = earliest - evidence.lease - AFTER_LEASE;
        if (program.failsOver() && serverHad("cut", copy, leaseBegin, latest)) {
            return "cut";
        }
        if (program.failsOver() && serverHad("freeze_up", copy, leaseBegin, latest)) {
            return "freeze_up";
        }
        if (program.failsOver() && evidence.lease < OUTLASTS_RESTART
                && serverHad("kill_up", copy, leaseBegin, latest)) {
            return "kill_up";
        }
        if (serverHad("clone", copy, leaseBegin, latest)) {
            return "clone";
        }
        if (program.failsOver() && isDuringUpgrade(leaseBegin, latest)) {
            return "upgrade";
        }
        String order = program.isWorker() ? useOrder(copy, earliest - AFTER_ORDER, latest) : null;
        if (order != null) {
            return order;
        }
        return program.failsOver() && faultsOverlapped(leaseBegin, latest) ? "overlapping faults" : null;
    }

    /** A frozen copy records nothing, so it may have been stopped at any time until its thaw. */
    private double latestEnd(Copy copy) {
        double latest = copy.lastSeen() + SILENCE;
        for (Action fault : evidence.faults) {
            if (fault.kind().equals("freeze_program") && fault.target().equals(program.name())
                    && fault.touches(copy.lastSeen(), latest)) {
                latest = Math.max(latest, fault.end());
            }
        }
        return latest;
    }

    private boolean serverHad(String kind, Copy copy, double from, double to) {
        return evidence.faults.stream().anyMatch(
                fault -> fault.kind().equals(kind) && fault.target().equals(copy.server()) && fault.touches(from, to));
    }

    /** While the versions are mixed, each new leader replaces the pods of the other version. */
    private boolean isDuringUpgrade(double from, double to) {
        return evidence.commands.stream().anyMatch(order -> order.kind().equals("upgrade") && order.touches(from, to));
    }

    private @Nullable String useOrder(Copy copy, double from, double to) {
        for (Action order : unusedOrders) {
            boolean stops = switch (order.kind()) {
                case "deploy" -> true;
                case "restart", "suspend", "force_delete" -> order.target().equals(program.name());
                case "drain" -> program.failsOver() && order.target().equals(copy.server());
                default -> false;
            };
            if (stops && order.touches(from, to)) {
                unusedOrders.remove(order);
                return order.kind();
            }
        }
        return null;
    }

    /** Three servers survive one fault at a time. A fault of a single program does not count. */
    private boolean faultsOverlapped(double from, double to) {
        List<Action> faults = evidence.faults.stream().filter(fault -> !PROGRAM_FAULTS.contains(fault.kind())).toList();
        for (Action fault : faults) {
            for (Action other : faults) {
                if (!fault.equals(other) && fault.touches(from, to)
                        && other.touches(Math.max(fault.begin(), from) - RECOVERY - evidence.lease,
                                Math.min(fault.end(), to))) {
                    return true;
                }
            }
        }
        return false;
    }
}
