package dev.highlander.bench.failover;

import dev.highlander.bench.failover.Trial.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A performance target of the failover benchmark, with the measured value and its limit.
 *
 * @param measured infinite if the event never happened
 */
record Target(String name, double measured, double limit, String unit) {
    private static final List<String> NODE_LOSS = List.of(Fault.NODE_CUT_OFF.id(), Fault.NODE_KILLED.id());
    private static final List<String> PLANNED = List.of(Fault.DRAIN.id(), Fault.UPDATE.id());

    boolean met() {
        return measured <= limit;
    }

    /**
     * The targets for which a run has measurements. Node loss uses the slowest takeover, which is never shorter than
     * the gap.
     */
    static List<Target> of(Measurements run) {
        List<Target> targets = new ArrayList<>();
        double lease = 1.1 * seconds(run.lease);
        targets.add(new Target("overlap", seconds(overlap(run)), 0, "s"));

        Optional<Double> withStandby = select(run, Subject.STANDBY, NODE_LOSS, Target::takeover).stream()
                .max(Double::compare);
        withStandby.ifPresent(slowest -> {
            targets.add(new Target("node loss with a standby <= 1.1 x lease", slowest, lease, "s"));
            median(select(run, Subject.DEPLOYMENT, NODE_LOSS, Target::takeover)).ifPresent(plain -> targets
                    .add(new Target("node loss with a standby <= Deployment / 20", slowest, plain / 20, "s")));
        });
        select(run, Subject.NO_STANDBY, NODE_LOSS,
                trial -> new Target("node loss without <= 1.1 x lease + pod start", takeover(trial),
                        lease + seconds(trial.podStart().orElse(Duration.ZERO)), "s"))
                .stream().max(Comparator.comparingDouble(target -> target.measured / target.limit))
                .ifPresent(targets::add);

        median(select(run, Subject.STANDBY, PLANNED, trial -> seconds(trial.gap()))).ifPresent(ours -> median(
                select(run, Subject.STATEFUL_SET, List.of(Trial.POD_DELETED), trial -> seconds(trial.gap())))
                .ifPresent(plain -> targets
                        .add(new Target("planned hand-over <= StatefulSet / 4", ours, plain / 4, "s"))));

        handOver(run, Subject.STANDBY).ifPresent(ours -> handOver(run, Subject.STATEFUL_SET).ifPresent(
                plain -> targets.add(new Target("hand-over alone <= StatefulSet / 10", ours, plain / 10, "s"))));
        run.footprints.ifPresent(all -> {
            targets.add(new Target("gate's memory <= Bash gate's / 4", all.gate().mebibytes(),
                    all.bashGate().mebibytes() / 4, "MiB"));
            targets.add(new Target("gate's idle CPU <= Bash gate's / 4", all.gate().millicores(),
                    all.bashGate().millicores() / 4, "m"));
        });

        run.trials.stream().filter(trial -> trial.fault().equals(Trial.BUSY)).map(trial -> trial.successors().size())
                .reduce(Integer::sum).ifPresent(stops -> targets.add(new Target("false stops", stops, 0, "")));
        median(run.agentMebibytes).ifPresent(agent -> median(run.controllerMebibytes).ifPresent(controller -> targets
                .add(new Target("agent's memory <= controller's / 3", agent, controller / 3, "MiB"))));
        return targets;
    }

    /** The total overlap of guarded workloads and {@code highlander lock}. */
    static Duration overlap(Measurements run) {
        return run.trials.stream().filter(trial -> trial.subject() == Subject.LOCK).map(Trial::overlap)
                .reduce(run.overlap, Duration::plus);
    }

    static Optional<Double> median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return sorted.isEmpty()
                ? Optional.empty()
                : Optional.of((sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2);
    }

    static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    private static Optional<Double> handOver(Measurements run, Subject subject) {
        return median(select(run, subject, List.of(Trial.HAND_OVER),
                trial -> trial.handOver().map(Target::seconds).orElse(Double.POSITIVE_INFINITY)));
    }

    private static double takeover(Trial trial) {
        return trial.takeover().map(Target::seconds).orElse(Double.POSITIVE_INFINITY);
    }

    private static <T> List<T> select(Measurements run, Subject subject, List<String> faults,
            Function<Trial, T> figure) {
        return run.trials.stream().filter(trial -> trial.subject() == subject && faults.contains(trial.fault()))
                .map(figure).toList();
    }
}
