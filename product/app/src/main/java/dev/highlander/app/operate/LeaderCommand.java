package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.OutputOptions;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/** Prints the current leader. */
@Command(name = "leader", mixinStandardHelpOptions = true, description = "Prints the leader's id.", footer = {
    "",
    "Examples:", "  highlander leader", "  highlander leader -o json                   with its epoch, and since when",
    "  [ \"$(highlander leader)\" = a ] && echo \"a leads\"", "",
    "Exit code 0, 1 if nobody is known to lead, 2 if no controller can be reached."})
public final class LeaderCommand extends ConsoleCommand {
    @Mixin
    ControllerNamespace controllers = new ControllerNamespace();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        JsonNode status = console.get("api/status", Map.of());
        String leader = status.path("currentLeader").asText();
        ObjectNode document = JsonNodeFactory.instance.objectNode().put("leader", leader);
        document.set("epoch", status.path("epoch"));
        document.set("since", status.path("lastLeaderTransition"));
        document.set("reason", status.path("lastLeadershipChangeReason"));
        if (!output.printed(document, out()) && !leader.isEmpty()) {
            out().println(leader + (output.form == OutputOptions.Form.wide
                    ? " with epoch " + status.path("epoch").asText()
                    : ""));
        }
        if (leader.isEmpty()) {
            err().println("highlander: nobody is known to lead");
        }
        return leader.isEmpty() ? ExitCode.SOFTWARE : ExitCode.OK;
    }
}
