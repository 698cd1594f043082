package dev.highlander.server.roles;

import dev.highlander.app.cli.Output;
import dev.highlander.app.connect.PartOptions;
import dev.highlander.controlplane.scheduler.Scheduler;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs a standalone scheduler. */
@Command(name = "scheduler", mixinStandardHelpOptions = true, description = {
    "Runs the scheduler against a separate API server.",
    "Of several instances, one leads and the others are standbys."}, footer = {"", "Examples:",
        "  highlander scheduler --kubeconfig scheduler.kubeconfig",
        "  highlander scheduler --kubeconfig scheduler.kubeconfig --id standby-1"})
public final class SchedulerCommand implements Callable<Integer> {
    @Mixin
    PartOptions options = new PartOptions();

    @Mixin
    ElectionStoreOption election = new ElectionStoreOption();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return options.run("kube-scheduler", election.redis(), new Output(spec.commandLine().getOut()),
                (client, time, clock) -> Scheduler.start(client, Scheduler.Settings.DEFAULT, time, clock));
    }
}
