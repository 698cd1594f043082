package dev.highlander.console;

import dev.highlander.console.internal.ConsoleJson;
import dev.highlander.console.internal.StatusDocuments;
import dev.highlander.console.model.ControllerStatus;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadStatusView;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the summary that every page polls, and the streams' events: {@code state} after each change, and otherwise the
 * heartbeat {@code pulse}.
 */
final class Dashboard {
    /** Bounds the size of a stream's event. The counts still cover all rows. */
    private static final int MAX_ROWS = 1000;

    private final StatusSource source;
    private final InstantSource clock;

    Dashboard(StatusSource source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    /** The data of {@code GET /api/summary}. Its size does not grow with the number of workloads. */
    Map<String, Object> summary() {
        ControllerStatus controller = source.controller();
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("now", clock.instant());
        summary.put("remaining", controller.leadership().remaining().toMillis());
        summary.put("controller", controller(controller));
        summary.put("ready", source.readiness());
        if (source.servers().isPresent()) {
            summary.put("hasServers", true);
        }
        if (source.servers().isPresent() && source.controllers().controllers().size() > 1) {
            summary.put("severalServers", true);
        }
        source.hostOnlyNamespaces().ifPresent(namespaces -> summary.put("hostOnlyNamespaces", namespaces));
        source.tenantPause().ifPresent(pause -> summary.put("tenantPause", pause));
        return summary;
    }

    byte[] state() {
        ControllerStatus controller = source.controller();
        List<WorkloadStatusView> workloads = source.workloads();
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("controller", controller(controller));
        state.put("ready", source.readiness());
        state.put("counts", Map.of("workloads", workloads.size(), "active", count(workloads, true), "healthy",
                count(workloads, false)));
        state.put("workloads", workloads.stream().limit(MAX_ROWS).map(StatusDocuments::workload).toList());
        state.put("pods", source.pods().stream().limit(MAX_ROWS).toList());
        state.put("events", source.events().stream().limit(100).toList());
        state.put("history", source.leadership().stream().limit(50).toList());
        state.put("raft", source.raft());
        return ConsoleJson.bytes(state);
    }

    byte[] shards() {
        ControllerStatus controller = source.controller();
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("controller", Map.of("id", controller.id(), "tenant", controller.tenant(), "cluster",
                controller.clusterName(), "version", controller.version()));
        state.put("shards", source.shards());
        return ConsoleJson.bytes(state);
    }

    byte[] pulse() {
        Map<String, Object> pulse = new LinkedHashMap<>();
        pulse.put("now", clock.instant());
        pulse.put("remaining", source.controller().leadership().remaining().toMillis());
        return ConsoleJson.bytes(pulse);
    }

    private static long count(List<WorkloadStatusView> workloads, boolean active) {
        return workloads.stream().filter(workload -> active ? workload.active() : workload.healthy()).count();
    }

    private static Map<String, Object> controller(ControllerStatus c) {
        ControllerStatus.Leadership l = c.leadership();
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("id", c.id());
        document.put("tenant", c.tenant());
        document.put("cluster", c.clusterName());
        document.put("clusterHealthy", c.clusterHealthy());
        document.put("version", c.version());
        document.put("startedAt", c.startedAt());
        document.put("state", c.state());
        document.put("lastError", c.lastError());
        document.put("store", c.store());
        document.put("isLeader", l.isLeader());
        document.put("epoch", l.epoch());
        document.put("leader", l.currentLeader());
        document.put("previousLeader", l.lastLeader());
        document.put("since", l.isLeader() ? l.leaderSince() : l.lastTransition());
        document.put("reason", l.lastReason());
        document.put("transitions", l.transitions());
        document.put("failovers", l.failovers());
        document.put("timeToLive", l.timeToLive().toMillis());
        return document;
    }
}
