package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.host.HostSignal;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code highlander signal}. */
@Command(name = "signal", mixinStandardHelpOptions = true, description = {
    "Sends a signal to the command of a host program, on whichever server.",
    "The command's children do not get it, so a start script must exec its worker."}, footer = {"", "Examples:",
        "  highlander signal web HUP", "",
        "Exit code 0 once it is sent, 1 if nothing runs or its server does not respond, 2 for a usage error or an unreachable controller."})
public final class SignalCommand extends ConsoleCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The workload, as web or default/web. The name of a process with copies means all of them, and NAMESPACE/* all processes that run there.")
    String name = "";

    @Parameters(index = "1", paramLabel = "SIGNAL", description = "Its name, such as HUP or SIGUSR1.")
    String signal = "";

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(List.of(name), choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        if (HostSignal.parse(signal).isEmpty()) {
            throw new UserError(HostSignal.unknown(signal) + ", after the workload's name");
        }
        if (WorkloadGroups.isWildcard(name)) {
            return WorkloadGroups.sendToEach(WorkloadGroups.forOrder(console, choice, name, "signal"), err(),
                    member -> send(console, member.name(), member.query()));
        }
        return send(console, WorkloadChoice.checked(name), choice.query(name));
    }

    private int send(ConsoleClient console, String workload, Map<String, String> chosen)
            throws IOException, InterruptedException {
        Map<String, String> query = new LinkedHashMap<>(chosen);
        query.put("name", signal);
        try {
            out().println(
                    console.order("api/workloads/" + workload + "/signal", "signal", query).path("message").asText());
            return ExitCode.OK;
        } catch (ConsoleException e) {
            if (e.code() == HttpURLConnection.HTTP_BAD_METHOD) {
                throw new UserError("signals need controllers of version 0.10.0 or later");
            }
            if (e.code() == HttpURLConnection.HTTP_NOT_FOUND) {
                throw WorkloadChoice.unknown(console, workload, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }
}
