package dev.highlander.workloads.report.logs;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.report.logs.WorkloadLogs.Log;
import dev.highlander.workloads.report.logs.WorkloadLogs.Part;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks for the current or the previous log of a workload, when no attempt of a run is asked for. Not thread-safe. */
public final class LatestLogLookup implements LogLookup {
    private final WorkloadKey key;
    /** Null if the log is not archived. */
    private final @Nullable HostLogs archive;
    private final Supplier<List<Pod>> pods;
    private final RecordStore records;
    private final HolderHistory holders;
    private final LogReader reader;
    private final Part part;
    /** Made on first use, so that the pod and the history are judged by the same state. */
    private @Nullable Selection selection;

    /**
     * The pod whose log is asked for.
     *
     * @param pod null if there is none
     * @param candidates all pods of the workload
     */
    private record Selection(@Nullable Pod pod, boolean isHolder, List<Pod> candidates, RunHistory.Exit lastExit) {}

    public LatestLogLookup(WorkloadKey key, @Nullable HostLogs archive, Supplier<List<Pod>> pods, RecordStore records,
            HolderHistory holders, LogReader reader) {
        this.key = key;
        this.archive = archive;
        this.pods = pods;
        this.records = records;
        this.holders = holders;
        this.reader = reader;
        this.part = reader.part();
    }

    @Override
    public Optional<Log> openFromArchive() {
        if (archive == null || key.kind() != WorkloadKind.PROCESS) {
            return Optional.empty();
        }
        List<Attempt> current = new ArrayList<>();
        for (Pod pod : pods.get()) {
            if (isRequested(nameOf(pod))) {
                Attempts.current(pod).ifPresent(current::add);
            }
        }
        if (!part.previous() && !current.isEmpty()) {
            return Optional.empty();
        }
        Set<String> running = new HashSet<>();
        for (Attempt attempt : current) {
            if (!attempt.result().hasEnded()) {
                running.add(attempt.id());
            }
        }
        return archive.ofEarlierStart(running, records.history(key).lastExit(),
                this::openWithoutArchive);
    }

    @Override
    public Optional<Log> openFromPod() {
        Selection selected = select();
        Pod pod = selected.pod;
        if (pod == null || isOnlyInHistory(selected)) {
            return Optional.empty();
        }
        Optional<Attempt> lastEnded = Attempts.lastEnded(pod);
        String container = lastEnded.map(Attempt::container).orElse(new PodFacts(pod).mainName());
        InputStream text = reader.readContainer(pod, container, part.previous());
        String role = "";
        if (selected.isHolder) {
            role = "holder";
        } else if (GuardedPod.isAtGate(pod)) {
            role = "standby";
        }
        return Optional.of(new Log(nameOf(pod), selected.candidates.size(), text, role));
    }

    @Override
    public Optional<Log> openFromHistory() {
        Selection selected = select();
        if (!isOnlyInHistory(selected)) {
            return Optional.empty();
        }
        RunHistory.Exit exit = selected.lastExit;
        String exitLine = exit.time() + " highlander: " + LogReader.describe(exit);
        InputStream text = reader.readSaved(exit.log(), List.of(exitLine));
        return Optional.of(new Log(exit.pod(), selected.candidates.size(), text));
    }

    @Override
    public String explainMissingLog() {
        List<String> names = select().candidates.stream().map(LatestLogLookup::nameOf).toList();
        if (names.isEmpty()) {
            return key + " has no pod at the moment, so there is no log";
        }
        return key + " has no pod " + part.pod().orElseThrow() + "; it has " + String.join(", ", names);
    }

    private Selection select() {
        if (selection == null) {
            selection = selectPod();
        }
        return selection;
    }

    /** Among the requested pods, selects the holder of the guard's lease, or else the first in order of preference. */
    private Selection selectPod() {
        RunHistory.Exit lastExit = records.history(key).lastExit();
        List<Pod> candidates = new ArrayList<>(pods.get());
        candidates.sort(orderOfPreference(lastExit));
        Set<String> holderNames = new HashSet<>();
        for (Tenure tenure : holders.of(key).tenures()) {
            if (tenure.state() == Tenure.State.ONGOING) {
                holderNames.add(tenure.pod());
            }
        }
        List<Pod> requested = candidates.stream().filter(pod -> isRequested(nameOf(pod))).toList();
        for (Pod pod : requested) {
            if (GuardedPod.isGuarded(pod.getSpec()) && holderNames.contains(nameOf(pod))) {
                return new Selection(pod, true, candidates, lastExit);
            }
        }
        Pod first = requested.isEmpty() ? null : requested.getFirst();
        return new Selection(first, false, candidates, lastExit);
    }

    private Comparator<Pod> orderOfPreference(RunHistory.Exit lastExit) {
        if (key.kind() == WorkloadKind.PROCESS) {
            Comparator<Pod> readyFirst = Comparator.comparing(pod -> !new PodFacts(pod).ready());
            Comparator<Pod> lastExitedFirst = Comparator.comparing(pod -> !nameOf(pod).equals(lastExit.pod()));
            return readyFirst.thenComparing(lastExitedFirst).thenComparing(LatestLogLookup::nameOf);
        }
        Comparator<Pod> byRole = Comparator.comparing(pod -> new PodFacts(pod).label(PodLayout.ROLE_LABEL));
        return byRole.thenComparing(pod -> String.valueOf(pod.getMetadata().getCreationTimestamp())).reversed();
    }

    /** Whether the lines that were saved at the last exit are the requested log, and no node has it. */
    private boolean isOnlyInHistory(Selection selected) {
        if (selected.lastExit.id().isEmpty() || !isRequested(selected.lastExit.pod())) {
            return false;
        }
        Pod pod = selected.pod;
        if (pod == null) {
            return part.container().isEmpty();
        }
        PodFacts facts = new PodFacts(pod);
        if (part.container().isPresent() && !part.container().get().equals(facts.mainName())) {
            return false;
        }
        boolean nodeHasLog = part.previous()
                ? facts.restartsInPlace() > 0
                : Attempts.current(pod).isPresent() || Attempts.lastEnded(pod).isPresent();
        return !nodeHasLog;
    }

    private boolean isRequested(String podName) {
        return part.pod().isEmpty() || part.pod().get().equals(podName);
    }

    private static String nameOf(Pod pod) {
        return pod.getMetadata().getName();
    }
}
