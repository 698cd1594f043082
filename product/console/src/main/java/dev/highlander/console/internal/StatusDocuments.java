package dev.highlander.console.internal;

import dev.highlander.console.model.ConfigurationView;
import dev.highlander.console.model.ControllerStatus;
import dev.highlander.console.model.LeadershipChange;
import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.PodView;
import dev.highlander.console.model.Spans;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds the JSON documents of the status API from a {@link StatusSource}. */
public final class StatusDocuments {
    private static final int MAX_FAILOVERS = 10;
    private static final int MAX_AT_RISK = 10;

    private final StatusSource source;
    private final InstantSource clock;

    public StatusDocuments(StatusSource source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    /** The response to {@code GET /status}. */
    public Map<String, Object> status() {
        ControllerStatus c = source.controller();
        ControllerStatus.Leadership l = c.leadership();
        Map<String, Object> status = new LinkedHashMap<>();
        status.put("isLeader", l.isLeader());
        status.put("leaderSince", l.leaderSince());
        status.put("lastLeaderTransition", l.lastTransition());
        status.put("uptime", Spans.exact(since(c.startedAt())));
        status.put("leaderID", c.id());
        status.put("clusterName", c.clusterName());
        status.put("clusterHealth", c.clusterHealthy());
        status.put("redisConnected", c.store().type().equals("redis") && c.store().connected());
        status.put("dbConnected", c.store().connected());
        status.put("storageType", c.store().type());
        status.put("controllerState", c.state());
        List<WorkloadStatusView> workloads = source.workloads();
        status.put("workloadStatus", workloadStatus(workloads));
        List<Map<String, Object>> outdated = workloads.stream()
                .filter(workload -> workload.details().containsKey("outdatedPods")).map(StatusDocuments::workload)
                .toList();
        if (!outdated.isEmpty()) {
            status.put("outdatedWorkloads", outdated);
        }
        List<Map<String, Object>> failedOver = failedOver(workloads);
        if (!failedOver.isEmpty()) {
            status.put("failedOverWorkloads", failedOver);
        }
        List<WorkloadStatusView> atRisk = workloads.stream().filter(WorkloadStatusView::atRisk).toList();
        long failOver = workloads.stream().filter(WorkloadStatusView::failsOver).count();
        if (failOver > 0 || !atRisk.isEmpty()) {
            status.put("verdicts", Map.of("failOver", failOver, "atRisk", atRisk.size(),
                    "atRiskWorkloads", atRisk.stream().limit(MAX_AT_RISK).map(StatusDocuments::workload).toList()));
        }
        long failed = workloads.stream().filter(workload -> new WorkloadRow(workload, false).failed()).count();
        if (failed > 0) {
            status.put("failedWorkloadCount", failed);
        }
        source.tenantPause().ifPresent(pause -> status.put("tenantPause", pause));
        List<PausedWorkload> paused = pausedWorkloads(workloads);
        if (!paused.isEmpty()) {
            status.put("pausedWorkloads", paused);
        }
        status.put("readyForTraffic", source.readiness().ready());
        status.put("version", c.version());
        status.put("buildInfo", c.buildInfo());
        status.put("lastError", c.lastError());
        status.put("failoverCount", l.failovers());
        status.put("leadershipTransitions", l.transitions());
        status.put("currentLeader", l.currentLeader());
        status.put("lastLeader", l.lastLeader());
        status.put("lastLeadershipChangeReason", l.lastReason());
        status.put("dbFailureCount", c.store().failures());
        status.put("tenant", c.tenant());
        status.put("epoch", l.epoch());
        status.put("lockTTLSeconds", l.timeToLive().toMillis() / 1e3);
        status.put("lockRemainingSeconds", l.remaining().toMillis() / 1e3);
        status.put("configMismatch", source.configMismatch().orElse(""));
        source.configuration().ifPresent(configuration -> status.put("configuration", configuration(configuration)));
        return status;
    }

    /** A workload with a pause of its own, which stays if the workload is deleted. */
    public record PausedWorkload(String type, String namespace, String name, boolean exists, Optional<Instant> since,
            String reason) {}

    /** A pause that was written on a Lease shows only in its workload's status, and there only while the tenant has none. */
    public List<PausedWorkload> pausedWorkloads(List<WorkloadStatusView> workloads) {
        Map<WorkloadControl.Name, PauseView> pauses = new LinkedHashMap<>(source.workloadPauses());
        if (source.tenantPause().isEmpty()) {
            workloads.stream().filter(WorkloadStatusView::paused)
                    .forEach(workload -> pauses.putIfAbsent(workload.fullName(), new PauseView(Optional.empty(), "")));
        }
        if (pauses.isEmpty()) {
            return List.of();
        }
        Set<WorkloadControl.Name> existing = workloads.stream().map(WorkloadStatusView::fullName)
                .collect(Collectors.toSet());
        List<PausedWorkload> paused = new ArrayList<>();
        pauses.forEach((name, pause) -> paused.add(new PausedWorkload(name.kind().type(), name.namespace(), name.name(),
                existing.contains(name), pause.since(), pause.reason())));
        return Collections.unmodifiableList(paused);
    }

    private static Map<String, Object> configuration(ConfigurationView configuration) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("file", configuration.file());
        document.put("loadedAt", configuration.loadedAt());
        document.put("refused", configuration.refused());
        return document;
    }

    private Map<String, Map<String, Object>> workloadStatus(List<WorkloadStatusView> workloads) {
        Map<String, Map<String, Object>> kinds = new LinkedHashMap<>();
        for (WorkloadStatusView workload : workloads) {
            put(kinds.computeIfAbsent(workload.kind().type(), _ -> new LinkedHashMap<>()), workload,
                    new ActiveIn(workload.active(), workload.namespace()));
        }
        return kinds;
    }

    /** The workloads with the latest failovers of the last hour, the newest first. */
    private List<Map<String, Object>> failedOver(List<WorkloadStatusView> workloads) {
        Instant now = clock.instant();
        return workloads.stream().filter(workload -> WorkloadRow.of(workload, now).failedOver())
                .sorted(Comparator.comparing((WorkloadStatusView workload) -> workload.guard()
                        .flatMap(guard -> guard.lastFailover().at()).orElseThrow()).reversed())
                .limit(MAX_FAILOVERS).map(StatusDocuments::workload).toList();
    }

    private record ActiveIn(boolean active, String namespace) {}

    /** The response to {@code GET /debug/status}. */
    public Map<String, Object> debug() {
        ControllerStatus c = source.controller();
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        long collections = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .filter(count -> count > 0).sum();
        Map<String, Object> memory = new LinkedHashMap<>();
        memory.put("alloc", heap.getUsed());
        memory.put("totalAlloc", totalAllocated(heap));
        memory.put("sys",
                heap.getCommitted() + ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getCommitted());
        memory.put("numGC", collections);
        Map<String, Object> debug = new LinkedHashMap<>();
        debug.put("healthStatus", status());
        debug.put("uptime", Spans.exact(since(c.startedAt())));
        debug.put("startTime", c.startedAt());
        debug.put("goroutineCount", ManagementFactory.getThreadMXBean().getThreadCount());
        debug.put("memoryStats", memory);
        debug.put("leadershipHistory", history());
        return debug;
    }

    /** The data of {@code GET /api/history}: changes of leadership, the newest first. */
    public List<Map<String, Object>> history() {
        return source.leadership().stream().map(StatusDocuments::change).toList();
    }

    private static long totalAllocated(MemoryUsage heap) {
        return ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
                && threads.isThreadAllocatedMemorySupported() ? threads.getTotalThreadAllocatedBytes() : heap.getUsed();
    }

    static Map<String, Object> change(LeadershipChange change) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("from", change.from());
        document.put("to", change.to());
        document.put("timestamp", change.timestamp());
        document.put("reason", change.reason());
        document.put("epoch", change.epoch());
        return document;
    }

    /** The data of {@code GET /api/workloads}. */
    public Map<String, Map<String, Object>> workloads() {
        return workloads(new ControllerWorkloads(source));
    }

    public static Map<String, Map<String, Object>> workloads(WorkloadSource source) {
        Map<String, Map<String, Object>> groups = new LinkedHashMap<>();
        for (WorkloadStatusView.Kind kind : WorkloadStatusView.Kind.values()) {
            groups.put(kind.group(), new LinkedHashMap<>());
        }
        for (WorkloadStatusView workload : source.workloads()) {
            put(groups.computeIfAbsent(workload.kind().group(), _ -> new LinkedHashMap<>()), workload,
                    workload(workload));
        }
        return groups;
    }

    /** If two namespaces have a workload of the same name, the second is listed under its full name. */
    private static void put(Map<String, Object> group, WorkloadStatusView workload, Object document) {
        if (group.putIfAbsent(workload.name(), document) != null) {
            group.put(workload.namespace() + "/" + workload.name(), document);
        }
    }

    /** The data of {@code GET /api/workloads/NAME}. */
    public Optional<Map<String, Object>> workload(String name, Optional<String> namespace) {
        return source.workloads(name.substring(name.indexOf('/') + 1)).stream()
                .filter(w -> w.name().equals(name) || (w.namespace() + "/" + w.name()).equals(name))
                .filter(w -> namespace.isEmpty() || namespace.get().equals(w.namespace())).findFirst()
                .map(StatusDocuments::workload);
    }

    public static List<String> names(WorkloadSource source) {
        return source.workloads().stream().map(WorkloadStatusView::name).distinct().sorted().toList();
    }

    public static Map<String, Object> workload(WorkloadStatusView workload) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("name", workload.name());
        document.put("type", workload.kind().type());
        document.put("active", workload.active());
        document.put("healthy", workload.healthy());
        document.put("lastTransition", workload.lastTransition());
        if (!workload.lastError().isEmpty()) {
            document.put("lastError", workload.lastError());
        }
        document.put("details", workload.details());
        document.put("namespace", workload.namespace());
        document.put("phase", workload.phase());
        document.put("restarts", workload.restarts());
        document.put("origin", workload.origin());
        return document;
    }

    /** The data of {@code GET /api/pods}. */
    public List<Map<String, Object>> pods() {
        return source.pods().stream().map(this::pod).toList();
    }

    private Map<String, Object> pod(PodView pod) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("name", pod.name());
        document.put("namespace", pod.namespace());
        document.put("status", pod.status());
        document.put("node", pod.node());
        document.put("age", pod.createdAt().map(at -> Spans.age(since(at))).orElse(""));
        document.put("createdAt", pod.createdAt());
        return document;
    }

    /** The data of {@code GET /api/dbinfo}. */
    public Map<String, Object> store() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("type", source.store().type());
        document.put("address", source.store().address());
        document.put("connected", source.store().connected());
        return document;
    }

    private Duration since(Instant at) {
        return Duration.between(at, clock.instant());
    }
}
