package dev.highlander.workloads;

import dev.highlander.resources.Guard;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.process.Step;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.render.Renderer;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Makes one plan of those for the pods of a process. The holder's says how the process stands, and an update replaces the holder last. */
final class Standbys {
    /** How long an update waits for a new standby, which may never start. */
    private static final Duration STANDBY_START = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofSeconds(1);

    private Standbys() {}

    /** Every name that a pod of a process can have; without standbys it is the first. */
    static List<String> podNames(WorkloadKey process) {
        String first = Renderer.podName(process.name());
        return IntStream.rangeClosed(1, Guard.MOST_STANDBYS + 1)
                .mapToObj(number -> number == 1 ? first : first + "-" + number).toList();
    }

    static Plan.OfProcess combine(List<Plan.OfProcess> plans, String holder, Instant now) {
        if (plans.size() == 1) {
            return plans.getFirst();
        }
        List<Plan.OfProcess> ranked = plans.stream().sorted(Comparator.comparingInt(plan -> rank(plan, holder)))
                .toList();
        Plan.OfProcess first = ranked.getFirst();
        List<Plan.OfProcess> others = ranked.subList(1, ranked.size());
        Verdict verdict = first.verdict();
        if (verdict.step() instanceof Step.Retire retire && retire.cause() == Step.Cause.CHANGED
                && new PodFacts(retire.pod()).running()
                && others.stream().noneMatch(Standbys::canTakeOver)
                && others.stream().anyMatch(other -> isComing(other, now))) {
            verdict = new Verdict(new Step.Wait(POLL), Phase.Replacing, "SpecChanged",
                    "the holder hands over when a new standby waits");
        }
        return new Plan.OfProcess(verdict, first.situation(), first.workload(), first.podName(), first.pod(),
                first.completion(), others);
    }

    private static int rank(Plan.OfProcess plan, String holder) {
        if (plan.verdict().phase() == Phase.Completed
                || plan.pod().filter(pod -> pod.getMetadata().getName().equals(holder)).isPresent()) {
            return plan.verdict().phase() == Phase.Completed ? 0 : 1;
        }
        if (plan.pod().map(PodFacts::new).filter(PodFacts::ready).isPresent()) {
            return 2;
        }
        return plan.gone()
                ? 6
                : plan.verdict().phase() == Phase.Failed ? 5 : plan.verdict().phase() == Phase.Running ? 3 : 4;
    }

    private static boolean canTakeOver(Plan.OfProcess plan) {
        return plan.verdict().phase() == Phase.Running && plan.pod().filter(Switchover::isAtGate).isPresent();
    }

    private static boolean isComing(Plan.OfProcess plan, Instant now) {
        return plan.verdict().step() instanceof Step.Retire || plan.pod().map(pod -> now.isBefore(Timestamps.orEpoch(
                pod.isMarkedForDeletion()
                        ? pod.getMetadata().getDeletionTimestamp()
                        : pod.getMetadata().getCreationTimestamp())
                .plus(STANDBY_START))).orElse(true);
    }
}
