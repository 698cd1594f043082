package dev.highlander.bench.failover;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The guarded workloads of a soak. */
enum SoakWorkload {
    PROCESS("WorkloadProcess", 1, "maxRestarts: -1"),
    SERVICE("WorkloadService", 1, "replicas: 1"),
    PERSISTENT("WorkloadPersistent", 0, "replicas: 1"),
    CRON("WorkloadCronJob", 0, "schedule: '* * * * *', catchUpPolicy: All"),
    /** A Helm chart's Deployment, through {@code highlander inject}. */
    CHART("", 1, ""),
    /** Another Deployment of that chart, with an init container and sidecars. Such a pod gets no standby. */
    SIDECARS("", 0, ""),
    /** The same pod in a StatefulSet. */
    STATEFUL("", 0, ""),
    /** Stays on the spared node and is never updated, so that one agent lives as long as the soak. */
    STEADY("WorkloadService", 0, "replicas: 1, nodeSelector: {kubernetes.io/hostname: " + SoakCluster.SPARED_NODE
            + "}, tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]");

    static final List<SoakWorkload> VICTIMS = List.of(PROCESS, SERVICE, PERSISTENT, CRON, CHART, SIDECARS, STATEFUL);

    private final String kind;
    private final int standbys;
    private final String fields;

    SoakWorkload(String kind, int standbys, String fields) {
        this.kind = kind;
        this.standbys = standbys;
        this.fields = fields;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    int pods() {
        return standbys + 1;
    }

    boolean isInChart() {
        return kind.isEmpty();
    }

    boolean hasSidecars() {
        return this == SIDECARS || this == STATEFUL;
    }

    /** The names of its containers' heartbeats. */
    List<String> programs() {
        return Stream.concat(Stream.of(id()), hasSidecars() ? Witness.partsOf(id()).stream() : Stream.empty()).toList();
    }

    /** The plural of its custom resource, if it has one. */
    Optional<String> resource() {
        return Optional.of(kind.toLowerCase(Locale.ROOT)).filter(singular -> !singular.isEmpty())
                .map(singular -> singular + (singular.endsWith("s") ? "es" : "s"));
    }

    /** The last word of its command after some number of updates. */
    String revision(String updates) {
        return "revision-" + (this == STEADY ? "0" : updates);
    }

    /** Its custom resource, or for the chart its template. */
    String manifest(Witness witness, String image, String updates) {
        String script = this == CRON
                ? "%s, %s, '%s'".formatted(Witness.CRON_SCRIPT, id(), CronChecker.RUN.toSeconds())
                : Witness.SCRIPT + ", " + id();
        String main = "command: [bash, /witness/%s, '%s'], resources: {requests: {cpu: 20m}}".formatted(script,
                revision(updates));
        String template = hasSidecars()
                ? witness.wholePodTemplate(id(), image, main)
                : witness.template(id(), image, main);
        if (isInChart()) {
            return """
                    apiVersion: apps/v1
                    kind: %4$s
                    metadata: {name: %1$s}
                    spec: {replicas: %2$s, selector: {matchLabels: {witness: %1$s}}, template: %3$s}
                    """.formatted(id(), pods(), template,
                    this == STATEFUL ? "StatefulSet" : "Deployment");
        }
        return """
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: %s}
                spec: {guard: {standbys: %s}, %s, template: %s}
                """.formatted(kind, id(), standbys, fields, template);
    }
}
