package dev.highlander.workloads;

import dev.highlander.resources.Workload;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.objects.Change;
import dev.highlander.workloads.objects.Decision;
import dev.highlander.workloads.objects.ObjectReport;
import dev.highlander.workloads.objects.ObjectSituation;
import dev.highlander.workloads.objects.Observation;
import dev.highlander.workloads.process.ProcessReport;
import dev.highlander.workloads.process.Situation;
import dev.highlander.workloads.process.Step;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is to be done for a workload, and how it stands. Made by looking only, by owners and onlookers alike. */
sealed interface Plan {
    /** Whether it cannot be run as it is written, or not here. */
    boolean refused();

    /** Whether there is nothing of it, and nothing is wanted. */
    boolean gone();

    /** Whether there is anything of it in the cluster. */
    boolean there();

    /** Whether it runs. */
    boolean active();

    /** Whether all is as it is to be, but that a new owner has yet to write its epoch on it. */
    boolean calm();

    /** The object that stands for it in the cluster, if there is one. */
    Optional<HasMetadata> main();

    /** What its kind has to say beside its status, as the console's contract names it. */
    Map<String, Object> details();

    /**
     * How it stands.
     *
     * @param generation the generation of the custom resource; 0 if there is none
     * @param previous what was said before
     * @param now the time of day
     */
    WorkloadStatus status(long generation, WorkloadStatus previous, Instant now);

    /**
     * For a process, which is one pod.
     *
     * @param situation what was decided upon; nothing if that was not needed
     * @param workload what is to run; nothing if that is removed or invalid
     * @param pod the pod of its name, if there is one
     * @param completion what its record must say before anything else is done
     * @param standbys the plans for its other pods
     */
    record OfProcess(Verdict verdict, Optional<Situation> situation, Optional<Workload> workload, String podName,
            Optional<Pod> pod,
            RunHistory.Completion completion, List<OfProcess> standbys) implements Plan {
        @Override
        public boolean refused() {
            return verdict.phase() == Phase.Refused;
        }

        @Override
        public boolean gone() {
            return verdict.step() instanceof Step.Gone && standbys.stream().allMatch(Plan::gone);
        }

        @Override
        public boolean there() {
            return pod.isPresent();
        }

        @Override
        public boolean active() {
            return pod.map(there -> new PodFacts(there).running()).orElse(false);
        }

        @Override
        public boolean calm() {
            return standbys.stream().allMatch(Plan::calm) && switch (verdict.step()) {
                case Step.Rest _,Step.Wait _,Step.Adopt _,Step.Touch _ -> true;
                case Step.Create _,Step.Retire _,Step.LetGo _,Step.Abandon _,Step.Gone _ -> false;
            };
        }

        @Override
        public Optional<HasMetadata> main() {
            return pod.map(HasMetadata.class::cast);
        }

        @Override
        public Map<String, Object> details() {
            Map<String, Object> details = new LinkedHashMap<>();
            pod.map(Pod::getStatus).ifPresent(status -> {
                details.put("podPhase", status.getPhase() == null ? "" : status.getPhase());
                details.put("podIP", status.getPodIP() == null ? "" : status.getPodIP());
                details.put("hostIP", status.getHostIP() == null ? "" : status.getHostIP());
            });
            return details;
        }

        @Override
        public WorkloadStatus status(long generation, WorkloadStatus previous, Instant now) {
            return status(verdict, generation, previous, now);
        }

        /** The same with another verdict, reached while this was carried out. */
        WorkloadStatus status(Verdict other, long generation, WorkloadStatus previous, Instant now) {
            return ProcessReport.status(other, pod, generation, previous, now);
        }
    }

    /** For a workload whose pods the cluster's own controllers make. */
    record OfObjects(Decision decision, ObjectSituation situation, Observation seen, Optional<CronState> cron,
            Optional<Fault> fault) implements Plan {
        @Override
        public boolean refused() {
            return decision instanceof Decision.Refuse;
        }

        @Override
        public boolean gone() {
            return decision instanceof Decision.Gone;
        }

        @Override
        public boolean there() {
            return seen.main().isPresent();
        }

        @Override
        public boolean active() {
            return decision instanceof Decision.Settled && status(0, WorkloadStatus.UNKNOWN, Instant.EPOCH).active();
        }

        @Override
        public boolean calm() {
            return switch (decision) {
                case Decision.Act(List<Change> changes) -> changes.stream()
                        .allMatch(change -> change instanceof Change.Adopt || change instanceof Change.Touch);
                case Decision.Settled _,Decision.Refuse _,Decision.Leave _,Decision.Await _ -> true;
                case Decision.Blocked _,Decision.Gone _ -> false;
            };
        }

        @Override
        public Optional<HasMetadata> main() {
            return seen.main();
        }

        @Override
        public Map<String, Object> details() {
            Map<String, Object> details = ObjectReport.details(seen.main());
            cron.flatMap(CronState::nextTime).ifPresent(next -> details.put("nextScheduleTime", next.toString()));
            return details;
        }

        @Override
        public WorkloadStatus status(long generation, WorkloadStatus previous, Instant now) {
            return ObjectReport.status(decision, seen, fault, generation, previous, now);
        }

        /** The same after another decision, reached while this one was carried out. */
        OfObjects but(Decision other) {
            return new OfObjects(other, situation, seen, cron, fault);
        }

        /** The same with a fault that only the leader's checks show; it goes before any other. */
        OfObjects with(Optional<Fault> found) {
            return new OfObjects(decision, situation, seen, cron, found.or(() -> fault));
        }
    }
}
