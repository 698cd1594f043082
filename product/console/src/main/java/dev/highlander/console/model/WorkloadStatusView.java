package dev.highlander.console.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The status of a workload.
 *
 * @param kind its kind
 * @param phase its phase, such as {@code Running}
 * @param restarts its number of restarts
 * @param lastTransition when {@code active} or {@code healthy} last changed, if they ever did
 * @param lastError the last error; empty if there is none
 * @param origin where it is declared: a location in a file, or a custom resource
 * @param details fields that depend on its kind, such as {@code podPhase} and {@code podIP}
 * @param guard absent if it has none; JSON has the same in {@code details}
 */
public record WorkloadStatusView(Kind kind, String namespace, String name, boolean active, boolean healthy,
        String phase, int restarts,
        Optional<Instant> lastTransition, String lastError, String origin, Map<String, Object> details,
        @JsonIgnore Optional<GuardView> guard) {

    public WorkloadStatusView {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details)); // in the order given
    }

    /** With the guard that the details describe, if they do. */
    public WorkloadStatusView(Kind kind, String namespace, String name, boolean active, boolean healthy, String phase,
            int restarts, Optional<Instant> lastTransition, String lastError, String origin,
            Map<String, Object> details) {
        this(kind, namespace, name, active, healthy, phase, restarts, lastTransition, lastError, origin, details,
                GuardView.ofDetails(details));
    }

    /** Its kind, namespace and name. */
    public WorkloadControl.Name fullName() {
        return new WorkloadControl.Name(kind, namespace, name);
    }

    /** Whether a pause applies to it: its own or the tenant's. */
    public boolean paused() {
        return Boolean.TRUE.equals(details.get("paused"));
    }

    /** The same with the verdict on the loss of its node among the details, unless that is empty. */
    public WorkloadStatusView withVerdict(Map<String, Object> verdict) {
        if (verdict.isEmpty()) {
            return this;
        }
        Map<String, Object> more = new LinkedHashMap<>(details);
        more.put("verdict", verdict);
        return new WorkloadStatusView(kind, namespace, name, active, healthy, phase, restarts, lastTransition,
                lastError, origin, more, guard);
    }

    /** Whether its verdict is that it would not survive the loss of its node. */
    public boolean atRisk() {
        return hasVerdict("at-risk");
    }

    /**
     * Whether its verdict is that it would survive the loss of its node. Without a verdict, neither this nor
     * {@link #atRisk} holds.
     */
    public boolean failsOver() {
        return hasVerdict("fails-over");
    }

    private boolean hasVerdict(String state) {
        return details.get("verdict") instanceof Map<?, ?> verdict && state.equals(verdict.get("state"));
    }

    /** The kinds of workload, with their names in the status API. */
    public enum Kind {
        /** One pod. */
        PROCESS("process", "processes"),
        /** Jobs on a schedule. */
        CRON_JOB("cronjob", "cronjobs"),
        /** A Deployment with a Service. */
        SERVICE("service", "service"),
        /** A StatefulSet with its volumes. */
        PERSISTENT("persistent", "persistent");

        private final String type;
        private final String group;

        Kind(String type, String group) {
            this.type = type;
            this.group = group;
        }

        /** The kind in a name as kubectl writes it, such as {@code deployment/shop} or {@code wlp/primary}; empty if it begins with none. */
        public static Optional<Kind> ofPrefix(String name) {
            return switch (name.substring(0, Math.max(0, name.indexOf('/'))).replaceFirst("\\..*", "")) {
                case "wlp", "workloadprocess", "workloadprocesses" -> Optional.of(PROCESS);
                case "wlc", "workloadcronjob", "workloadcronjobs", "cj", "cronjob", "cronjobs" -> Optional.of(CRON_JOB);
                case "wls", "workloadservice", "workloadservices", "deploy", "deployment", "deployments" ->
                    Optional.of(SERVICE);
                case "wlper", "workloadpersistent", "workloadpersistents", "sts", "statefulset", "statefulsets" ->
                    Optional.of(PERSISTENT);
                default -> Optional.empty();
            };
        }

        /** Its name in the field {@code type} and in metrics. */
        public String type() {
            return type;
        }

        /** The key under which {@code /api/workloads} lists this kind. */
        public String group() {
            return group;
        }
    }
}
