package dev.highlander.server.processes;

import dev.highlander.app.cli.Periodic;
import dev.highlander.app.controller.SingletonController;
import dev.highlander.app.controller.config.StartHold;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;

/** Releases a {@link StartHold} where the controllers are child processes. For that time, {@code up} runs a standby that never leads. */
public final class ChildControllersHold implements AutoCloseable {
    /** The children may have reloaded their files since, which this standby does not follow. */
    private static final Duration LONGEST = Duration.ofMinutes(2);

    private final WorkloadController standby;
    private final Periodic updates;

    public ChildControllersHold(StartHold hold, HighlanderConfig config, KubernetesClient client, TimeSource time,
            InstantSource clock) {
        WorkloadController observer = WorkloadController.start(client,
                SingletonController.settings(config, true, client),
                config.workloads(), ControllerEnvironment.of(clock, time), new WorkloadListener() {});
        observer.options().pruneFileWorkloads(config.removesUnlisted());
        standby = observer;
        updates = Periodic.until("start-hold", StartHold.PERIOD, time, () -> {
            hold.update(observer);
            if (!hold.isOver() && hold.age().compareTo(LONGEST) < 0) {
                return false;
            }
            hold.lift();
            observer.close();
            return true;
        });
    }

    @Override
    public void close() {
        updates.close();
        standby.close();
    }
}
