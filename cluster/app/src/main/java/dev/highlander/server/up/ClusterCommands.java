package dev.highlander.server.up;

import dev.highlander.app.CommandGroup;
import dev.highlander.app.cli.HeapLimit;
import dev.highlander.server.envtest.EnvtestCommand;
import dev.highlander.server.roles.ControllerManagerCommand;
import dev.highlander.server.roles.KubeconfigCommand;
import dev.highlander.server.roles.NodeCommand;
import dev.highlander.server.roles.SchedulerCommand;
import java.util.List;

/** The commands of the embedded cluster. */
public final class ClusterCommands implements CommandGroup {
    @Override
    public List<Class<?>> commands() {
        return List.of(UpCommand.class, ReloadCommand.class, ApiServerCommand.class, SchedulerCommand.class,
                ControllerManagerCommand.class,
                NodeCommand.class, KubeconfigCommand.class, StoreCommand.class, EnvtestCommand.class);
    }

    @Override
    public void prepareProcess() {
        HeapLimit.watchCluster();
    }
}
