package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.Watch;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Lists changes of leadership. */
@Command(name = "history", mixinStandardHelpOptions = true, description = "Lists the changes of leadership that a controller has seen since it started, the newest first.", footer = {
    "", "Examples:", "  highlander history", "  highlander history -o yaml", "",
    "For the history of a cron job, use \"highlander runs NAME\".",
    "Exit code 0, 2 if no controller can be reached."})
public final class HistoryCommand extends ConsoleCommand {
    @Mixin
    ControllerNamespace controllers = new ControllerNamespace();

    private static final List<String> HEAD = List.of("WHEN", "LEADER", "EPOCH", "BEFORE", "WHY");

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = {"-w",
        "--watch"}, description = "List the oldest first, and keep printing each change, until Ctrl-C.")
    boolean watch;

    /** Whoever names a job expects its runs. */
    @Parameters(arity = "0..1", hidden = true)
    void rejectName(@Nullable String name) {
        if (name != null) {
            throw new ParameterException(spec.commandLine(),
                    "this command lists changes of leadership; for a job's history, use \"" + spec.root().name()
                            + " runs " + name + "\"");
        }
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        if (watch) {
            Changes printed = new Changes(output, out(), HEAD, HistoryCommand::row,
                    change -> somebody(change.path("to").asText()));
            AtomicReference<Instant> latest = new AtomicReference<>(Instant.MIN);
            Watch.everySecond(err(), () -> {
                List<JsonNode> oldestFirst = new ArrayList<>();
                console.get("api/history", Map.of()).forEach(oldestFirst::addFirst);
                // After a reconnect another controller answers, with its own account of the past.
                oldestFirst.removeIf(change -> time(change).isBefore(latest.get()));
                oldestFirst.forEach(change -> latest.set(time(change)));
                printed.append(oldestFirst);
            });
            return ExitCode.OK;
        }
        JsonNode changes = console.get("api/history", Map.of());
        if (!output.printed(changes, out())) {
            Table table = new Table(HEAD);
            changes.forEach(change -> table.row(row(change)));
            table.print(out());
        }
        return ExitCode.OK;
    }

    private static List<String> row(JsonNode change) {
        return List.of(Ages.local(change.path("timestamp").asText()), somebody(change.path("to").asText()),
                change.path("epoch").asText(), somebody(change.path("from").asText()), change.path("reason").asText());
    }

    private static Instant time(JsonNode change) {
        return Instant.parse(change.path("timestamp").asText());
    }

    private static String somebody(String id) {
        return id.isEmpty() ? "-" : id;
    }
}
