package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import java.io.IOException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a guarded workload hand over to a standby. */
@Command(name = "switchover", mixinStandardHelpOptions = true, description = {
    "Makes the holder of a guarded workload's lease stop its program and hand over to a standby."}, footer = {"",
        "Examples:", "  highlander switchover queue", "  highlander switchover queue --to queue-pod-2", "",
        "Exit code 0 once the holder is asked, 1 if that was refused, 2 for a mistake in the options."})
public final class SwitchoverCommand extends ConsoleCommand {
    @Parameters(paramLabel = "NAME", description = "The workload, as queue or default/queue.")
    String name;

    @Option(names = "--to", paramLabel = "POD", description = "The standby that takes over. Default: any.")
    @Nullable
    String successor;

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        WorkloadChoice.checked(name);
        Map<String, String> query = new LinkedHashMap<>(choice.query(name));
        if (successor != null) {
            query.put("to", successor);
        }
        try {
            console.connect();
        } catch (UserError noController) {
            out().println(target.inCluster(noController, name, choice, this::switchOver));
            return ExitCode.OK;
        }
        try {
            out().println(console.order("api/workloads/" + name + "/switchover", "switchover", query).path("message")
                    .asText());
        } catch (ConsoleException e) {
            if (e.code() != 404) {
                throw e;
            }
            out().println(target.inCluster(WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage())), name,
                    choice, this::switchOver));
        }
        return ExitCode.OK;
    }

    private String switchOver(InjectedInCluster cluster, InjectedWorkload workload) {
        try {
            return workload.key() + ": "
                    + Switchover.request(cluster.client(), workload.pods(), Optional.ofNullable(successor),
                            InstantSource.system().instant());
        } catch (Switchover.ImpossibleException | IOException e) {
            throw new ConsoleException(409, workload.key() + " cannot switch over: " + e.getMessage());
        }
    }
}
