package dev.highlander.lab;

import dev.highlander.app.CommandGroup;
import dev.highlander.app.cli.HeapLimit;
import dev.highlander.bench.internal.demo.DemoCommand;
import java.util.List;

/** Adds the {@code demo} and {@code bench} commands to the CLI. */
public final class LabCommands implements CommandGroup {
    @Override
    public List<Class<?>> commands() {
        return List.of(DemoCommand.class, BenchCommand.class);
    }

    /** Applies the same heap limit as {@code up}, because some benchmarks run a cluster in this process. */
    @Override
    public void prepareProcess() {
        HeapLimit.watchCluster();
    }
}
