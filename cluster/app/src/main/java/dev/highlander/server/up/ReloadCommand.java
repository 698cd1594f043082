package dev.highlander.server.up;

import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.app.controller.config.ReloadSocket;
import dev.highlander.app.controller.config.ReloadSocket.Request;
import dev.highlander.app.controller.config.ReloadSocket.Response;
import dev.highlander.resources.schema.Spans;
import dev.highlander.server.servers.FormerNodes;
import dev.highlander.workloads.controller.RolloutWait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Asks this machine's {@code up} to reload its files, and prints the result. */
@Command(name = "reload", mixinStandardHelpOptions = true, description = {
    "Makes up read its configuration files, and waits until they are in force.",
    "Lists the changed workloads, and the settings that need a restart. Run it as root, or as the account of up."}, footer = {
        "", "Examples:",
        "  highlander reload",
        "  highlander reload shop.yaml            succeeds even if another app's file is outdated here",
        "  highlander reload shop.yaml --wait     fails unless the app's workers then work",
        "  highlander reload --force shop.yaml    replaces what other servers have saved of this file", "",
        "Exit code 0 once they are in force, 1 for a conflict, a timeout or a worker that fails --wait, 2 for invalid files or if up does not run."})
final class ReloadCommand implements Callable<Integer> {
    /** After the timeout, so that the response can say what it has waited for. */
    private static final Duration RESPONSE_GRACE = Duration.ofSeconds(5);

    @Parameters(paramLabel = "FILE", description = "The files that must be in force, by path or name. All are read in any case. Default: all.")
    List<Path> files = new ArrayList<>();

    @Option(names = "--force", description = "Among several servers, save these files even if this server has missed a deployment of them.")
    boolean force;

    @Option(names = "--timeout", paramLabel = "TIME", description = "How long to wait for the database, the leader, and other servers' copies. Default: 30s, or 10m with --wait.")
    String timeout = "30s";

    @Option(names = "--wait", description = "Also wait until the workers of these files are ready, except suspended ones. A failure shows its cause and the program's last lines.")
    boolean wait;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The data directory of up. Default: that of the systemd unit if only that runs, else ~/.highlander.")
    @Nullable
    Path dataDirectory;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration limit = Spans.parse(timeout()).orElseThrow(
                () -> new UserError("--timeout: found `" + timeout + "`, expected a duration such as `90s` or `5m`"));
        if (force && files.isEmpty()) {
            throw new UserError("--force can undo other servers' deployments, so name each FILE that it is to save");
        }
        List<String> names = files.stream()
                .map(file -> (file.getParent() == null ? file : file.toAbsolutePath()).toString()).toList();
        Path directory = directory();
        // All at once, because a standby's response waits for the leader's reload.
        List<Future<Optional<Response>>> exchanges = new ArrayList<>();
        for (Path socket : sockets(directory)) {
            FutureTask<Optional<Response>> exchange = new FutureTask<>(
                    () -> ReloadSocket.send(socket, new Request(names, force, limit.toMillis(), wait)));
            Thread.ofVirtual().name("reload-request").start(exchange);
            exchanges.add(exchange);
        }
        List<Response> responses = new ArrayList<>();
        for (Future<Optional<Response>> exchange : exchanges) {
            response(exchange, limit).ifPresent(responses::add);
        }
        Response worst = responses.stream().max(Comparator.comparingInt(Response::exitCode))
                .orElseThrow(() -> new UserError("no up with a controller runs on " + directory
                        + "; start it, use sudo for the systemd unit, or give --data-dir."
                        + " `highlander controller` reloads on SIGHUP"));
        worst.out().forEach(line -> spec.commandLine().getOut().println(Printable.text(line)));
        worst.err().forEach(line -> spec.commandLine().getErr().println(Printable.text(line)));
        return worst.exitCode();
    }

    private String timeout() {
        boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption("--timeout");
        return wait && !isGiven ? Spans.format(RolloutWait.DEFAULT_TIMEOUT) : timeout;
    }

    private Path directory() {
        if (dataDirectory != null) {
            return dataDirectory;
        }
        DataDirectories directories = DataDirectories.current();
        return directories.runningUnit().isPresent() ? directories.unit() : directories.preferred();
    }

    private static List<Path> sockets(Path directory) throws IOException {
        if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
            throw new UserError("only root and the owner of " + directory + " may reload; use sudo");
        }
        List<Path> sockets = new ArrayList<>();
        for (Path parent : List.of(directory, directory.resolve(FormerNodes.PARTS))) {
            Path folder = parent.resolve(ReloadSocket.FOLDER);
            if (Files.isDirectory(folder)) {
                try (Stream<Path> found = Files.list(folder)) {
                    found.sorted().forEach(sockets::add);
                }
            }
        }
        return sockets;
    }

    private Optional<Response> response(Future<Optional<Response>> exchange, Duration limit)
            throws InterruptedException {
        String failure;
        try {
            return exchange.get(limit.plus(RESPONSE_GRACE).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            failure = "up has not responded within " + timeout();
        } catch (ExecutionException e) {
            failure = "up has not responded: " + e.getMessage();
        } finally {
            exchange.cancel(true);
        }
        return Optional.of(Response.failure(ExitCode.SOFTWARE,
                failure + "; the files may still come into force, so see `highlander status`"));
    }
}
