package dev.highlander.app.up;

import dev.highlander.app.CommandGroup;
import dev.highlander.app.HeapLimit;
import dev.highlander.app.envtest.EnvtestCommand;
import dev.highlander.app.roles.ControllerManagerCommand;
import dev.highlander.app.roles.KubeconfigCommand;
import dev.highlander.app.roles.NodeCommand;
import dev.highlander.app.roles.SchedulerCommand;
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
        HeapLimit.watch();
    }
}
