package dev.highlander.resources;

/** A workload's desired state, with one implementation for each kind. */
public sealed interface WorkloadSpec permits ProcessSpec, CronJobSpec, ServiceSpec, PersistentSpec {
    /** Returns the fields that all kinds of workload share. */
    PodTemplate template();

    /** Returns the kind of workload that this spec describes. */
    default WorkloadKind kind() {
        return switch (this) {
            case ProcessSpec ignored -> WorkloadKind.PROCESS;
            case CronJobSpec ignored -> WorkloadKind.CRON_JOB;
            case ServiceSpec ignored -> WorkloadKind.SERVICE;
            case PersistentSpec ignored -> WorkloadKind.PERSISTENT;
        };
    }

    /** Returns a copy with another template. */
    default WorkloadSpec with(PodTemplate other) {
        return switch (this) {
            case ProcessSpec it -> it.with(other, it.maxRestarts());
            case CronJobSpec it -> it.with(other, it.limits());
            case ServiceSpec it -> new ServiceSpec(other, it.replicas(), it.healthCheckPath(), it.healthCheckPort(),
                    it.readinessTimeout(), it.updateStrategy(), it.nodeLossPolicy());
            case PersistentSpec it -> new PersistentSpec(other, it.replicas(), it.healthCheckPath(),
                    it.healthCheckPort(), it.readinessTimeout(), it.serviceName(), it.persistentVolumes());
        };
    }

    /** Returns the type of record that holds the spec of a kind. */
    static Class<? extends Record> type(WorkloadKind kind) {
        return switch (kind) {
            case PROCESS -> ProcessSpec.class;
            case CRON_JOB -> CronJobSpec.class;
            case SERVICE -> ServiceSpec.class;
            case PERSISTENT -> PersistentSpec.class;
        };
    }
}
