package dev.highlander.workloads.internal;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.kinds.cron.CronStrategy;
import dev.highlander.workloads.internal.kinds.persistent.PersistentStrategy;
import dev.highlander.workloads.internal.kinds.process.ProcessStrategy;
import dev.highlander.workloads.internal.kinds.service.ServiceStrategy;
import dev.highlander.workloads.internal.pipeline.plan.KindStrategy;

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
