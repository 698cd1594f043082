package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.cron.rules.ModelPod.Program;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of the spec while servers report late or never. */
class LateReportsTest {
    private static final String DAILY = "schedule: '1 12 * * *', backoffLimit: 0, image: ";

    private final CronModel model = new CronModel(DAILY + "v1");

    @Test
    void aPodThatHasNotReportedKeepsItsSpec() {
        ModelPod pod = admittedPod().bind().becomes(Program.SUCCEEDED);
        deploy(DAILY + "v2");
        assertThat(pod.pod.isMarkedForDeletion()).isFalse();

        pod.report();
        model.settle();
        assertThat(images()).containsExactly("v1");
        assertThat(model.history.lastRun().error()).isEmpty();
    }

    @Test
    void aPodThatIsBeingCreatedKeepsItsSpecUnlessAnEventReportsAFailure() {
        ModelPod pod = admittedPod().bind();
        pod.report();
        deploy(DAILY + "v2");
        assertThat(pod.pod.isMarkedForDeletion()).isFalse();

        model.blockedPods.add(pod.pod.getMetadata().getUid());
        model.settle();
        pod.report();
        model.settle();
        assertThat(images()).containsExactly("v1", "v2");
    }

    @Test
    void aCorrectedImageFreesTheRunOnceItsNodeConfirmsThatItNeverStarted() {
        ModelPod pod = unpullablePod();
        deploy(DAILY + "v2");
        model.passMinutes(30);
        assertThat(pod.pod.isMarkedForDeletion()).isTrue();
        assertThat(images()).containsExactly("v1");
        assertThat(model.state().runs().getFirst().recorded().message()).contains("node one has yet to report");

        pod.report();
        model.settle();
        assertThat(images()).containsExactly("v1", "v2");
        assertThat(model.state().runs()).singleElement().matches(run -> run.outcome().attemptCount() == 0);
    }

    @ParameterizedTest
    @CsvSource({"SUCCEEDED, Succeeded", "RUNNING, Interrupted"})
    void aStaleFailureToPullRepeatsNoRun(Program program, RunResult result) {
        ModelPod pod = unpullablePod().becomes(program);
        deploy(DAILY + "v2, startingDeadlineSeconds: 30");
        pod.report();
        model.passMinutes(1);

        assertThat(images()).containsExactly("v1");
        assertThat(model.misses).isEmpty();
        assertThat(model.state().runs()).map(run -> run.recorded().result()).containsExactly(result);
    }

    @Test
    void aPodWhoseNodeNeverReportsCountsAsAnAttempt() {
        ModelPod pod = unpullablePod();
        deploy(DAILY + "v2, startingDeadlineSeconds: 30");
        pod.collect();
        model.passMinutes(1);

        assertThat(images()).containsExactly("v1");
        assertThat(model.misses).isEmpty();
        assertThat(model.history.lastRun().error()).contains("interrupted");
    }

    @Test
    void aConfirmationThatNoLeaderHasSeenIsNone() {
        ModelPod pod = unpullablePod();
        deploy(DAILY + "v2");
        pod.report();
        model.removedPods.clear();
        model.passMinutes(1);
        assertThat(model.history.lastRun().error()).isNotEmpty();

        model.removedPods.add(pod.pod);
        model.passMinutes(1);
        assertThat(images()).as("a run that was reported as failed stays so").containsExactly("v1");
    }

    @Test
    void aPodWithoutAServerIsReplacedAtOnceAlsoAfterARollback() {
        admittedPod();
        model.edit(DAILY + "v2");
        model.now = model.now.plusSeconds(11);
        assertThat(model.step()).isTrue();
        deploy(DAILY + "v1");
        assertThat(images()).containsExactly("v1", "v1");
    }

    @Test
    void aRunWithAnEarlierAttemptIsRetriedInsteadOfMissed() {
        String spec = "schedule: '1 12 * * *', backoffLimit: 1, startingDeadlineSeconds: 45, image: ";
        model.edit(spec + "v1");
        ModelPod first = admittedPod().bind().becomes(Program.KILLED);
        first.report();
        ModelPod second = new ModelPod(model, first.job).bind().becomes(Program.UNPULLABLE);
        second.report();
        deploy(spec + "v2");
        second.report();
        model.settle();

        assertThat(model.misses).isEmpty();
        assertThat(model.admitted).map(job -> job.getSpec().getBackoffLimit()).containsExactly(1, 0);
    }

    @Test
    void noTimeExceedsItsAttemptsOrIsGivenUpAfterAStart() {
        for (int seed = 0; seed < Integer.getInteger("highlander.seeds", 60); seed++) {
            try {
                new RandomServers(seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private ModelPod admittedPod() {
        model.passMinutes(1);
        return new ModelPod(model, model.admitted.getFirst());
    }

    private ModelPod unpullablePod() {
        ModelPod pod = admittedPod().bind().becomes(Program.UNPULLABLE);
        pod.report();
        return pod;
    }

    private void deploy(String fields) {
        model.edit(fields);
        model.passMinutes(1);
    }

    private List<String> images() {
        return model.admitted.stream().map(job -> CronModel.container(job).getImage()).toList();
    }

    /** A job of every minute, with a deployment now and then. Each server falls silent at random, and some never return. */
    private static final class RandomServers {
        private final Random random;
        private final int backoffLimit;
        private final String fields;
        private final CronModel model;
        private final List<ModelPod> pods = new ArrayList<>();
        private final Set<ModelPod> silent = new HashSet<>();
        private final Map<Instant, Integer> starts = new HashMap<>();

        RandomServers(int seed) {
            random = new Random(seed);
            backoffLimit = random.nextInt(3);
            fields = "schedule: '* * * * *', backoffLimit: " + backoffLimit + ", concurrencyPolicy: "
                    + (random.nextBoolean() ? "Allow" : "Forbid")
                    + List.of("", ", startingDeadlineSeconds: 40", ", catchUpPolicy: All").get(random.nextInt(3))
                    + ", image: v";
            model = new CronModel(fields + 0);
        }

        void run() {
            for (int tick = 0; tick < 60; tick++) {
                if (random.nextInt(5) == 0) {
                    model.edit(fields + random.nextInt(3));
                }
                if (random.nextInt(20) == 0) {
                    model.removedPods.clear(); // all controllers restart
                }
                advance(true);
            }
            Instant healed = model.now;
            silent.clear();
            for (int tick = 0; tick < 60; tick++) {
                advance(false);
            }
            assertThat(model.state().unfinished()).as("runs from before the healing")
                    .noneMatch(run -> run.startedAt().isBefore(healed));
            assertThat(model.givenUp).map(job -> new Run(job).scheduledTime()).as("times that were given up")
                    .noneMatch(starts::containsKey);
        }

        private void advance(boolean faults) {
            model.now = model.now.plusSeconds(8);
            model.settle();
            for (Run run : model.state().runs()) {
                boolean createsPods = !run.isSuspended() && !run.hasCondition("Failed") && !run.hasSucceededPod();
                if (createsPods && model.state().podsOf(run).isEmpty()) {
                    model.jobs.stream().filter(job -> job.getMetadata().getUid().equals(run.uid()))
                            .forEach(job -> pods.add(new ModelPod(model, job)));
                }
            }
            pods.removeIf(ModelPod::hasEnded);
            for (ModelPod pod : pods) {
                if (!faults || random.nextInt(3) > 0) {
                    act(pod, faults);
                }
            }
        }

        private void act(ModelPod pod, boolean faults) {
            if (!pod.isBound() && pod.pod.isMarkedForDeletion()) {
                pod.collect();
                return;
            }
            pod.bind();
            if (faults && random.nextInt(3) == 0 && !silent.remove(pod)) {
                silent.add(pod);
            }
            boolean isSilent = silent.contains(pod);
            if (isSilent || !pod.pod.isMarkedForDeletion()) {
                runProgram(pod, faults);
            }
            if (!isSilent) {
                pod.report();
            } else if (random.nextInt(8) == 0) {
                pod.collect();
            }
        }

        private void runProgram(ModelPod pod, boolean faults) {
            Instant time = Objects.requireNonNull(new Run(pod.job).scheduledTime());
            boolean fails = faults && random.nextBoolean();
            switch (pod.program) {
                case PENDING, UNPULLABLE -> {
                    pod.becomes(fails ? Program.UNPULLABLE : Program.RUNNING);
                    if (!fails) {
                        assertThat(starts.merge(time, 1, Integer::sum)).as("attempts of %s", time)
                                .isLessThanOrEqualTo(backoffLimit + 1);
                    }
                }
                case RUNNING -> pod.becomes(fails ? Program.KILLED : Program.SUCCEEDED);
                case SUCCEEDED, KILLED -> {
                }
            }
        }
    }
}
