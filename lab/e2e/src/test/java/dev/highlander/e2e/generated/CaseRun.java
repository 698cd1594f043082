package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import dev.highlander.e2e.generated.Outcome.Placement;
import dev.highlander.e2e.generated.Outcome.Side;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Takes the guarded workload and its twin through the steps of one case. Both begin each step together, once both have settled. */
final class CaseRun {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** How long a step that may stall is watched, before the case goes on. */
    private static final Duration STALL = Duration.ofMinutes(1);
    /** The scheduler tries a pod that a stall has left pending again after five minutes. */
    private static final Duration TIMEOUT_AFTER_STALL = TIMEOUT.plusMinutes(5);

    private final Testbed testbed;
    private final NodeCut nodeCut;
    private final Case testCase;
    private final List<Outcome> outcomes = new ArrayList<>();
    /** Whether the standbys have the object's template. */
    private boolean withStandbys = true;

    CaseRun(Testbed testbed, NodeCut nodeCut, Case testCase) {
        this.testbed = testbed;
        this.nodeCut = nodeCut;
        this.testCase = testCase;
    }

    /** Runs the case, and copies its records into a folder of {@code logs} unless the verdict is clean. */
    Report run(Path logs) {
        if (testCase.hasController()) {
            testbed.installControllers();
        }
        String namespace = testbed.namespace();
        try (Workload guarded = new Workload(testbed, namespace, testCase, false);
                Workload twin = new Workload(testbed, namespace, testCase, true)) {
            for (Step step : testCase.steps()) {
                Outcome outcome = take(step, guarded, twin);
                outcomes.add(outcome);
                System.out.println("seed " + testCase.seed() + ": " + Report.line(outcome));
                if (outcome.twin().problem().isPresent() || outcome.guarded().error().isPresent()
                        || (outcome.guarded().unsettled().isPresent() && !testCase.mayStall(step))) {
                    break;
                }
            }
            List<Integer> acknowledged = guarded.client().map(Client::acknowledgedWrites).orElse(List.of());
            Verdict verdict = Verdict.of(testCase, outcomes, guarded.records().heartbeats(),
                    guarded.records().journal().lost(acknowledged));
            Path saved = logs.resolve(guarded.manifest().name());
            if (!verdict.violations().isEmpty() || !verdict.findings().isEmpty()) {
                guarded.saveState();
                testbed.run("", List.of("cp", "-r", guarded.records().folder().toString(), saved.toString()));
            }
            return new Report(testCase, List.copyOf(outcomes), acknowledged.size(), verdict,
                    guarded.manifest().render(new Revision(1, true)), saved);
        }
    }

    private Outcome take(Step step, Workload guarded, Workload twin) {
        if (step.operation().writesManifest()) {
            withStandbys = true;
            // Beforehand, so that the time of inject is no part of an outage.
            Optional<String> refusal = attempt(() -> guarded.installer().render(step.revision()));
            if (refusal.isPresent()) {
                return new Outcome(step, guarded.records().heartbeats().lines(), Placement.SERVER_ELSEWHERE,
                        new Side(Duration.ZERO, refusal, Optional.empty()),
                        new Side(Duration.ZERO, Optional.empty(), Optional.empty()));
            }
        } else if (step.operation() == Operation.ROLLOUT_UNDO || step.operation() == Operation.ROLLOUT_RESTART) {
            withStandbys = false;
        }
        int firstLine = guarded.records().heartbeats().lines();
        Placement placement = placement(guarded);
        int guardedRequests = requests(guarded);
        int twinRequests = requests(twin);
        switch (step.operation()) {
            case NODE_CUT -> nodeCut.join();
            case ROTATE_CERTIFICATE -> testbed.rotateCertificate();
            case UNINSTALL -> {
                Optional<Instance> before = guarded.server();
                testbed.uninstallControllers();
                if (Workload.happens(OutageLimit.LEASE.multipliedBy(2), () -> !guarded.server().equals(before))) {
                    throw new AssertionError("the uninstall has restarted " + before);
                }
            }
            default -> {
            }
        }
        CompletableFuture<Side> twinSide = CompletableFuture.supplyAsync(
                () -> settle(step, twin, twinRequests, TIMEOUT),
                task -> Thread.ofPlatform().name("twin-" + testCase.seed()).start(task));
        Side guardedSide = settle(step, guarded, guardedRequests, timeout(step));
        return new Outcome(step, firstLine, placement, guardedSide, twinSide.join());
    }

    private Side settle(Step step, Workload workload, int firstRequest, Duration timeout) {
        Optional<Instance> before = workload.server();
        Optional<String> error = attempt(() -> new Operations(workload).perform(step));
        AtomicReference<Optional<String>> unsettled = new AtomicReference<>(Optional.empty());
        if (error.isEmpty()) {
            // Three polls in a row, because the status of the objects lags behind a crash or a deletion.
            int[] settledPolls = {0};
            boolean settled = Workload.happens(timeout, () -> {
                Optional<String> missing = workload.unsettled(step, before, withStandbys);
                missing.ifPresent(what -> unsettled.set(Optional.of(what + " after " + timeout.toSeconds() + " s")));
                settledPolls[0] = missing.isEmpty() ? settledPolls[0] + 1 : 0;
                return settledPolls[0] == 3;
            });
            if (settled) {
                unsettled.set(Optional.empty());
            }
        }
        return new Side(workload.client().map(client -> client.outageSince(firstRequest)).orElse(Duration.ZERO), error,
                unsettled.get());
    }

    private Duration timeout(Step step) {
        if (testCase.mayStall(step)) {
            return STALL;
        }
        return outcomes.isEmpty() || outcomes.getLast().guarded().unsettled().isEmpty() ? TIMEOUT : TIMEOUT_AFTER_STALL;
    }

    private static Placement placement(Workload workload) {
        if (!workload.nodes(true).contains(NodeCut.NODE)) {
            return Placement.SERVER_ELSEWHERE;
        }
        return workload.nodes(false).stream().allMatch(NodeCut.NODE::equals)
                ? Placement.ALL_ON_CUT_NODE
                : Placement.STANDBY_ELSEWHERE;
    }

    private static int requests(Workload workload) {
        return workload.client().map(Client::requests).orElse(0);
    }

    private static Optional<String> attempt(Runnable action) {
        try {
            action.run();
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(String.valueOf(e.getMessage()).strip());
        }
    }
}
