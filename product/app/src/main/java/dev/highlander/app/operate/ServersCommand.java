package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.schema.Spans;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the servers of {@code up}, and takes one out of service. */
@Command(name = "servers", mixinStandardHelpOptions = true, subcommands = {ServersCommand.Drain.class,
    ServersCommand.Resume.class,
    ServersCommand.Remove.class}, description = "Lists the servers with their programs, and drains or removes one.", footer = {
        "", "Examples:",
        "  highlander servers",
        "  highlander servers --wait         waits until any one server may be stopped",
        "  highlander servers drain two      moves its workers, and waits for its runs",
        "  highlander servers resume two",
        "", "Exit code 0, 1 if the database is unavailable or --wait times out, 2 if no controller can be reached."})
public final class ServersCommand extends ConsoleCommand {
    private static final String PATH = "api/servers";

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = "--wait", description = "First wait until any one server may be stopped: all are live, and each lease lists its witnesses.")
    boolean wait;

    @Option(names = "--timeout", paramLabel = "TIME", description = "With --wait, fail after this time, and say what is missing. Default: 10m.")
    @Nullable
    String timeout;

    public ServersCommand() {
        target.ignoreKubeconfigVariable();
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        Duration limit = WaitOptions.limit(wait, timeout);
        StopBlockers blockers = new StopBlockers(console);
        if (wait && !blockers.await(limit, System::nanoTime, err())) {
            return ExitCode.SOFTWARE;
        }
        JsonNode servers = console.get(PATH, Map.of());
        if (output.form == OutputOptions.Form.name) {
            servers.forEach(server -> out().println(server.path("name").asText()));
        } else if (!output.printed(servers, out())) {
            Table table = new Table(List.of("NAME", "STATE", "VERSION", "CLOCK", "PROGRAMS"));
            servers.forEach(server -> table.row(row(server)));
            table.print(out());
            for (JsonNode server : servers) {
                String problem = server.path("startProblem").asText();
                if (!problem.isEmpty()) {
                    out().println("server " + server.path("name").asText() + " cannot start programs: " + problem);
                }
            }
            out().flush();
            for (JsonNode server : servers) {
                String problem = server.path("capacityProblem").asText();
                if (!problem.isEmpty()) {
                    err().println("warning: if server " + server.path("name").asText() + " is lost, " + problem);
                }
            }
            if (servers.size() > 1) {
                // Scripts read the table from standard output.
                err().println(wait ? StopBlockers.NONE : blockers.verdict());
            }
        }
        return ExitCode.OK;
    }

    private static List<String> row(JsonNode server) {
        JsonNode offset = server.path("clockOffsetMillis");
        List<String> programs = server.path("programs").valueStream().map(ServersCommand::programName).distinct()
                .toList();
        return List.of(server.path("name").asText(), server.path("state").asText(), server.path("version").asText(),
                offset.isNumber()
                        ? String.format(Locale.ROOT, "%+.1fs", Math.round(offset.asLong() / 100.0) / 10.0)
                        : "-",
                programs.isEmpty() ? "-" : String.join(", ", programs));
    }

    private static String programName(JsonNode program) {
        String namespace = program.path("namespace").asText();
        return (namespace.equals("default") ? "" : namespace + "/") + program.path("name").asText();
    }

    /** A command for one server. */
    abstract static class Order extends ConsoleCommand {
        @Parameters(paramLabel = "NAME", description = "The server, as `highlander servers` lists it.")
        String name = "";

        Order() {
            target.ignoreKubeconfigVariable();
        }

        /** Returns the console's message. */
        final String send(ConsoleClient console, Map<String, String> query) throws IOException, InterruptedException {
            return respond(console, query).path("message").asText();
        }

        /** Returns the console's whole response. */
        final JsonNode respond(ConsoleClient console, Map<String, String> query)
                throws IOException, InterruptedException {
            // Ignoring --url there would send the order to another cluster.
            if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
                throw new UserError("put the options after `servers " + spec.name() + "`");
            }
            if (!name.matches("[a-z0-9][-a-z0-9.]*")) {
                throw new UserError("found `" + name + "`, expected a name that `highlander servers` lists");
            }
            return console.order(PATH + "/" + name + "/" + spec.name(), spec.name(), query);
        }
    }

    @Command(name = "drain", mixinStandardHelpOptions = true, description = {
        "Moves a server's workers to other servers, and waits for its runs to end.",
        "The server starts no program until `resume`, also after a reboot. A worker that cannot move keeps running."}, footer = {
            "",
            "Examples:", "  highlander servers drain two --timeout 1h", "",
            "Exit code 0 once it is drained, 1 after the timeout or if it is down, 2 for an unknown server."})
    static final class Drain extends Order {
        private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

        @Option(names = "--timeout", paramLabel = "TIME", description = "Stop waiting after this time, such as 30m. No run is stopped. Default: no limit.")
        @Nullable
        String timeout;

        private final InstantSource clock = InstantSource.system();

        @Override
        int ask(ConsoleClient console) throws IOException, InterruptedException {
            Instant deadline = deadline();
            out().println(send(console, Map.of()));
            List<String> shown = List.of();
            // The scheduler may just have chosen this server for a worker, which only a further order moves.
            out().flush();
            Thread.sleep(POLL_INTERVAL);
            if (!read(console).path("programs").isEmpty()) {
                String _ = send(console, Map.of());
            }
            while (true) {
                JsonNode server = read(console);
                List<JsonNode> leaving = server.path("programs").valueStream().filter(program -> !stays(program))
                        .toList();
                if (leaving.isEmpty()) {
                    printResult(server);
                    return ExitCode.OK;
                }
                List<String> awaited = leaving.stream().map(Drain::describe).toList();
                if (!awaited.equals(shown)) {
                    out().println("waiting for " + String.join(", ", awaited));
                    shown = awaited;
                }
                if (server.path("state").asText().equals("Unreachable")) {
                    throw failure("does not respond, so its programs may still be running");
                }
                if (clock.instant().isAfter(deadline)) {
                    throw failure("is still draining after " + timeout
                            + "; wait longer, or end a run with `highlander stop JOB`");
                }
                out().flush();
                Thread.sleep(POLL_INTERVAL);
            }
        }

        private Instant deadline() {
            if (timeout == null) {
                return Instant.MAX;
            }
            return clock.instant().plus(Spans.parse(timeout)
                    .orElseThrow(() -> new UserError(
                            "--timeout: found `" + timeout + "`, expected a duration such as `90s` or `1h`")));
        }

        private JsonNode read(ConsoleClient console) throws IOException, InterruptedException {
            for (JsonNode server : console.get(PATH, Map.of())) {
                if (server.path("name").asText().equals(name) && server.path("drainRequested").asBoolean()) {
                    return server;
                }
            }
            throw failure("was resumed or removed in the meantime");
        }

        private void printResult(JsonNode server) {
            for (JsonNode program : server.path("programs")) {
                out().println(programName(program) + " stays, because " + program.path("staysBecause").asText());
            }
            out().println("server " + name + " is drained");
        }

        private ConsoleException failure(String reason) {
            out().flush();
            return new ConsoleException(HttpURLConnection.HTTP_CONFLICT, "server " + name + " " + reason);
        }

        private static boolean stays(JsonNode program) {
            return !program.path("staysBecause").asText().isEmpty();
        }

        private static String describe(JsonNode program) {
            String run = program.path("run").asText();
            return programName(program) + (run.isEmpty() ? " (stopping)" : " (run " + run + ")");
        }
    }

    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Lets a drained server start programs again.", footer = {
        "",
        "Examples:", "  highlander servers resume two", "",
        "Exit code 0, 1 if the database is unavailable, 2 for an unknown server."})
    static final class Resume extends Order {
        @Override
        int ask(ConsoleClient console) throws IOException, InterruptedException {
            out().println(send(console, Map.of()));
            return ExitCode.OK;
        }
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = {
        "Removes a server that is off, so that its programs start on other servers.",
        "If it is only cut off from the network, programs without failover then run twice."}, footer = {"",
            "Examples:", "  highlander servers remove three --confirm-off",
            "  highlander servers remove three --confirm-off --force-failover", "",
            "Exit code 0, 1 if it is refused, 2 for an unknown server."})
    static final class Remove extends Order {
        @Option(names = "--confirm-off", description = "You have made sure that the server is off. Not needed if a drain has left no program on it.")
        boolean confirmOff;

        @Option(names = "--force-failover", description = "With --confirm-off, also start its programs with failover without waiting for witnesses. One that still runs there then runs twice. Also works after the server was removed.")
        boolean forceFailover;

        @Override
        int ask(ConsoleClient console) throws IOException, InterruptedException {
            if (forceFailover && !confirmOff) {
                throw new UserError("after --force-failover, a program that still runs on server " + name
                        + " runs twice. Make sure that the server is off, and then add --confirm-off");
            }
            JsonNode response = respond(console, Map.of("confirmOff", Boolean.toString(confirmOff), "forceFailover",
                    Boolean.toString(forceFailover)));
            out().println(response.path("message").asText());
            if (forceFailover && !response.path("forceFailover").asBoolean()) {
                out().flush();
                throw new ConsoleException(HttpURLConnection.HTTP_CONFLICT,
                        "no failover was forced, which needs version 0.10.0 or later; repeat this on an upgraded server");
            }
            return ExitCode.OK;
        }
    }
}
