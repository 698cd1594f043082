package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.process.ProcessStrategy;
import dev.highlander.workloads.sets.PersistentStrategy;
import dev.highlander.workloads.sets.ServiceStrategy;

/** The strategy of each kind of workload. */
final class KindStrategies {
    private static final KindStrategy PROCESS = new ProcessStrategy();
    private static final KindStrategy CRON_JOB = new CronStrategy();
    private static final KindStrategy SERVICE = new ServiceStrategy();
    private static final KindStrategy PERSISTENT = new PersistentStrategy();

    private KindStrategies() {}

    static KindStrategy of(WorkloadKey key) {
        return switch (key.kind()) {
            case PROCESS -> PROCESS;
            case CRON_JOB -> CRON_JOB;
            case SERVICE -> SERVICE;
            case PERSISTENT -> PERSISTENT;
        };
    }
}
