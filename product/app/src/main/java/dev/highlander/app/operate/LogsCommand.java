package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.schema.Spans;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a workload's output. */
@Command(name = "logs", mixinStandardHelpOptions = true, description = {
    "Prints the output of a workload's current or last attempt.",
    "With -f it follows into the next pod, and across a failover of the controller."}, footer = {"", "Examples:",
        "  highlander logs heartbeat", "  highlander logs -f --tail 20 heartbeat",
        "  highlander logs -f 'shop/*'",
        "  highlander logs --since 10m api --pod api-7d9c5b6f4-x2k8p",
        "  highlander logs backup --run backup-29979480 --attempt 1",
        "  highlander logs backup --since 8d --until 7d",
        "  highlander logs --previous now-and-then     the previous container's log", "",
        "Exit code 0, 1 if there is no log, 2 for a usage error or an unreachable controller."})
public final class LogsCommand extends ConsoleCommand {
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration PERIOD_FOR_EACH = Duration.ofMillis(30);
    private static final int CONFLICT = 409;

    @Parameters(paramLabel = "NAME", description = "The workload, as heartbeat or default/heartbeat. For a process with copies, or NAMESPACE/*, each line begins with its workload.")
    String name = "";

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    @Option(names = {"-f", "--follow"}, description = "Keep printing new lines, until Ctrl-C.")
    boolean follow;

    @Option(names = "--tail", paramLabel = "LINES", description = "Print only this many lines from the end. Default: all.")
    @Nullable
    Integer tail;

    @Option(names = "--since", paramLabel = "TIME", description = "Only what was written since then: 10m or 7d ago, or a local or RFC 3339 time. For a host program, of all attempts.")
    @Nullable
    String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Only what a host program wrote before then, in all attempts.")
    @Nullable
    String until;

    @Option(names = {"-p",
        "--previous"}, description = "The log of the previous container. For a cron job, its last failed attempt.")
    boolean previous;

    @Option(names = "--run", paramLabel = "RUN", description = "The cron job's run, as `runs` lists it. Default: the last.")
    @Nullable
    String run;

    @Option(names = "--attempt", paramLabel = "NUMBER", description = "The attempt of that run, counted from 1. Default: the last.")
    @Nullable
    Integer attempt;

    @Option(names = "--pod", paramLabel = "NAME", description = "The pod, if there are several. Default: the holder of the guard's lease, or else the newest.")
    @Nullable
    String pod;

    @Option(names = {"-c", "--container"}, paramLabel = "NAME", description = "The container. Default: main.")
    @Nullable
    String container;

    @Option(names = "--timestamps", description = "Begin each line with its time.")
    boolean timestamps;

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(List.of(name), choice.namespace));
    }

    @Override
    int ask(ConsoleClient console) throws IOException, InterruptedException {
        WorkloadGroups.checked(name);
        if (follow && previous) {
            throw new UserError("--previous shows a container that has ended, so there is nothing to --follow");
        }
        if (WorkloadGroups.isWildcard(name)) {
            return showGroup(console, WorkloadGroups.find(console, choice, name));
        }
        try {
            Source source = new Source(console, name, choice.query(name), rawOut());
            if (follow) {
                follow(List.of(source));
            } else {
                source.print();
            }
            return ExitCode.OK;
        } catch (ConsoleException e) {
            if (e.code() == 404) {
                throw WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage()));
            }
            List<JsonNode> copies = e.code() == 400 ? WorkloadGroups.find(console, choice, name) : List.of();
            if (copies.isEmpty()) {
                throw e;
            }
            return showGroup(console, copies);
        }
    }

    /** Without {@code --follow}, one workload comes after the other. It fails only if none has a log. */
    private int showGroup(ConsoleClient console, List<JsonNode> workloads) throws IOException, InterruptedException {
        if (run != null || attempt != null || pod != null) {
            throw new UserError(
                    "--run, --attempt and --pod choose a log of one workload; name that instead of " + name);
        }
        List<Source> sources = new ArrayList<>();
        for (WorkloadGroups.Member member : WorkloadGroups.singly(workloads)) {
            PrefixedLines lines = new PrefixedLines(rawOut(), member.name().substring(member.name().indexOf('/') + 1));
            sources.add(new Source(console, member.name(), member.query(), lines));
        }
        if (follow) {
            follow(sources);
            return ExitCode.OK;
        }
        int code = ExitCode.SOFTWARE;
        for (Source source : sources) {
            try (PrintWriter _ = source.out) {
                source.print();
                code = ExitCode.OK;
            } catch (ConsoleException e) {
                if (!isTransient(e, false)) {
                    throw e;
                }
                err().println("highlander: " + source.workload + ": " + e.getMessage());
            }
        }
        return code;
    }

    /** Polls each log from its last position. That needs no lasting connection, and continues with the next pod. */
    private void follow(List<Source> sources) throws IOException, InterruptedException {
        // System.out hides its errors from the writer around it.
        while (!rawOut().checkError() && !System.out.checkError()) {
            for (Source source : sources) {
                source.poll();
                if (source.isInGroup()) {
                    source.lines.close(); // ends a very long line, which the next workload must not continue
                }
            }
            Thread.sleep(PERIOD.plus(PERIOD_FOR_EACH.multipliedBy(sources.size() - 1L)));
        }
    }

    /** Whether a failure may be transient. An unreachable controller counts only if it has responded before. */
    private static boolean isTransient(Exception failure, boolean begun) {
        return failure instanceof ConsoleException refused
                ? refused.code() == CONFLICT || refused.code() >= 500
                : begun;
    }

    /** The pod that wrote a log, and why it was chosen. */
    private static String source(HttpHeaders headers) {
        return "pod " + headers.firstValue("X-Highlander-Pod").orElse("")
                + switch (headers.firstValue("X-Highlander-Role").orElse("")) {
                    case "holder" -> ", the holder";
                    case "standby" -> ", a standby, as no pod holds the lease";
                    default -> ", the newest";
                };
    }

    private void putTimes(Map<String, String> query) {
        Instant now = InstantSource.system().instant();
        Instant start = Instant.MIN;
        if (since != null) {
            start = RunFilterOptions.time("--since", since, now);
            query.put("allAttempts", "true");
            // A duration counts by the server's clock.
            long seconds = Spans.parse(since).orElse(Duration.ZERO).toSeconds();
            query.putAll(seconds > 0
                    ? Map.of("sinceSeconds", Long.toString(seconds))
                    : Map.of("sinceTime", start.toString()));
        }
        if (until != null) {
            Instant end = RunFilterOptions.time("--until", until, now);
            if (follow) {
                throw new UserError("--until ends the log, so there is nothing to --follow");
            }
            if (start.isAfter(end)) {
                throw new UserError("--since " + since + " is after --until " + until + "; swap them");
            }
            query.put("untilTime", end.toString());
        }
    }

    private static void put(Map<String, String> query, String name, @Nullable String value) {
        if (value != null) {
            query.put(name, value);
        }
    }

    /** The log of one workload. */
    private final class Source {
        private final ConsoleClient console;
        private final String workload;
        private final Writer lines;
        private final PrintWriter out;
        /** The query with the options that choose the first line. */
        private final Map<String, String> first;
        private final PodFollower pods;
        private final ArchiveFollower archive;
        private boolean usesArchive = attempt == null && (container == null || container.equals("main"));
        private boolean begun;
        private boolean waiting;
        private String printedSource = "";

        Source(ConsoleClient console, String workload, Map<String, String> chosen, Writer lines) {
            this.console = console;
            this.workload = workload;
            this.lines = lines;
            this.out = new PrintWriter(lines);
            Map<String, String> query = new LinkedHashMap<>(chosen);
            put(query, "run", run);
            put(query, "attempt", attempt == null ? null : attempt.toString());
            put(query, "pod", pod);
            put(query, "container", container);
            first = new LinkedHashMap<>(query);
            put(first, "tail", tail == null ? null : tail.toString());
            putTimes(first);
            LinePrinter printer = new LinePrinter(out);
            Supplier<LogTail> newTail = () -> new LogTail(printer, timestamps,
                    isInGroup() ? LogTail.Unfinished.HELD_BACK : LogTail.Unfinished.PRINTED);
            pods = new PodFollower(console, workload, first, query, newTail.get(), this::printLogSource);
            archive = new ArchiveFollower(console, workload, query, newTail, err());
        }

        private boolean isInGroup() {
            return !workload.equals(name);
        }

        void print() throws IOException, InterruptedException {
            Map<String, String> query = new LinkedHashMap<>(first);
            put(query, "previous", previous ? "true" : null);
            put(query, "timestamps", timestamps ? "true" : null);
            ConsoleClient.Response response = console.text("api/logs/" + workload, query);
            printLogSource(response.headers());
            LogTail.printAll(response.body(), out);
            out.flush();
        }

        void poll() throws IOException, InterruptedException {
            try {
                Instant archivedFrom = usesArchive ? archive.poll() : null;
                usesArchive = archivedFrom != null;
                // The pod has the lines before the first poll, and all that no archive has.
                if (!begun || !usesArchive || !archive.hasFoundLog()) {
                    pods.poll(archivedFrom == null ? Instant.MAX : archivedFrom);
                }
                begun = true;
                waiting = false;
            } catch (IOException | UserError | ConsoleException e) {
                // A deployment may remove one workload of a group.
                boolean isRemoved = isInGroup() && e instanceof ConsoleException refused
                        && refused.code() == 404;
                if (!isRemoved && !isTransient(e, begun)) {
                    throw e;
                }
                if (!waiting) {
                    err().println("highlander: " + e.getMessage() + "; waiting");
                    err().flush();
                }
                waiting = true;
            }
        }

        private void printLogSource(HttpHeaders headers) {
            if (source(headers).equals(printedSource)) {
                return;
            }
            printedSource = source(headers);
            String pods = headers.firstValue("X-Highlander-Pods").orElse("1");
            if (pod == null && !pods.equals("1") && !pods.equals("0")) {
                err().println("highlander: log of " + printedSource + "; choose another of the " + pods
                        + " pods with --pod");
                err().flush();
            }
        }

    }
}
