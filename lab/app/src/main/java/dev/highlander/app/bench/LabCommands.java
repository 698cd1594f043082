package dev.highlander.app.bench;

import dev.highlander.app.CommandGroup;
import dev.highlander.app.HeapLimit;
import dev.highlander.bench.internal.demo.DemoCommand;
import java.util.List;

/** The demos, benchmarks and simulators. */
public final class LabCommands implements CommandGroup {
    @Override
    public List<Class<?>> commands() {
        return List.of(DemoCommand.class, BenchCommand.class);
    }

    /** Some benchmarks run a cluster in their own process, and measure it with the heap that it has in {@code up}. */
    @Override
    public void prepareProcess() {
        HeapLimit.watch();
    }
}
