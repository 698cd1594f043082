package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.internal.ParameterValues;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.base.objects.Timestamps;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of commands that act on named workloads. */
public abstract class OrderCommand extends ConsoleCommand {
    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The workloads, as heartbeat or default/heartbeat. NAMESPACE/* means all there that the command applies to.")
    List<String> names = new ArrayList<>();

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    /** The action's name in the console's route. */
    abstract String order();

    /** The parameters of the request, beside those that choose the workload. */
    Map<String, String> parameters() {
        return Map.of();
    }

    /** Runs before the command is sent for a workload, and throws if it must not be. */
    void check(ConsoleClient console, String name, Map<String, String> query)
            throws IOException, InterruptedException {}

    /** Prints the response to the order for one workload, and returns the exit code. */
    int report(ConsoleClient console, String name, Map<String, String> query, JsonNode response)
            throws IOException, InterruptedException {
        out().println(response.path("message").asText());
        return ExitCode.OK;
    }

    @Override
    Optional<WorkloadSelection> selection() {
        return Optional.of(new WorkloadSelection(names, choice.namespace));
    }

    @Override
    final int ask(ConsoleClient console) throws IOException, InterruptedException {
        names.forEach(WorkloadGroups::checked);
        Map<String, String> parameters = parameters();
        for (String name : names) {
            int code = WorkloadGroups.isWildcard(name)
                    ? sendToNamespace(console, name, parameters)
                    : send(console, name, choice.query(name), parameters);
            if (code != ExitCode.OK) {
                return code;
            }
        }
        return finish(console);
    }

    private int sendToNamespace(ConsoleClient console, String wildcard, Map<String, String> parameters)
            throws IOException, InterruptedException {
        return WorkloadGroups.sendToEach(WorkloadGroups.forOrder(console, choice, wildcard, order()), err(),
                member -> send(console, member.name(), member.query(), parameters));
    }

    private int send(ConsoleClient console, String name, Map<String, String> chosen, Map<String, String> parameters)
            throws IOException, InterruptedException {
        Map<String, String> query = new LinkedHashMap<>(chosen);
        query.putAll(parameters);
        try {
            check(console, name, chosen);
            return report(console, name, chosen,
                    console.order("api/workloads/" + name + "/" + order(), order(), query));
        } catch (ConsoleException e) {
            if (e.code() == 404) {
                throw WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    /** Runs after all orders are stored, and returns the exit code. */
    int finish(ConsoleClient console) {
        return ExitCode.OK;
    }

    /** An order with {@code --wait}. */
    abstract static class Awaitable extends OrderCommand {
        @Mixin
        WaitOptions waiting = new WaitOptions();

        @Override
        void check(ConsoleClient console, String name, Map<String, String> query)
                throws IOException, InterruptedException {
            waiting.beforeOrder(console, order(), name, query);
        }

        @Override
        int finish(ConsoleClient console) {
            return waiting.await(System::nanoTime, out(), err());
        }
    }

    /** {@code highlander suspend}. */
    @Command(name = "suspend", mixinStandardHelpOptions = true, description = {
        "Suspends workloads. Their volumes and Services stay.",
        "They stay suspended across failovers and restarts, until they are resumed."}, footer = {"",
            "Examples:", "  highlander suspend heartbeat",
            "  highlander suspend api --kind service -n shop     where there are several of that name", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller.",
            "With --wait, 0 once nothing of it runs; 1 after a failure or the timeout."})
    public static final class Suspend extends Awaitable {
        @Override
        String order() {
            return "suspend";
        }
    }

    /** {@code highlander resume}. */
    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Resumes suspended workloads.", footer = {
        "", "Examples:", "  highlander resume heartbeat", "",
        "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller.",
        "With --wait, 0 once its program has been ready for 5 s or has completed, or a cron job is scheduled;",
        "1 after a failure or the timeout."})
    public static final class Resume extends Awaitable {
        @Override
        String order() {
            return "resume";
        }
    }

    /** {@code highlander restart}. */
    @Command(name = "restart", mixinStandardHelpOptions = true, description = {
        "Replaces the pods of workloads, as after a change of spec.",
        "A process never has two pods: the next is created when the old one is gone.",
        "Copies are replaced in turn, and the others keep working while a new one fails."}, footer = {"", "Examples:",
            "  highlander restart heartbeat", "  highlander restart 'shop/*' --wait", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller.",
            "With --wait, 0 once the new program has been ready for 5 s or has completed;",
            "1 after a failure or the timeout."})
    public static final class Restart extends Awaitable {
        @Override
        String order() {
            return "restart";
        }
    }

    /** {@code highlander stop}. */
    @Command(name = "stop", mixinStandardHelpOptions = true, description = {"Stops the active runs of cron jobs.",
        "A stopped run is not retried, and is no failure. The schedule goes on; to hold it, use suspend."}, footer = {
            "", "Examples:", "  highlander stop nightly-report", "",
            "Exit code 0 once it is stored, 1 if no run is active, 2 for a usage error or an unreachable controller."})
    public static final class Stop extends OrderCommand {
        @Option(names = "--run", paramLabel = "RUN", description = "Only this run, where several are active.")
        @Nullable
        String run;

        @Override
        String order() {
            return "stop";
        }

        @Override
        Map<String, String> parameters() {
            return run == null ? Map.of() : Map.of("run", run);
        }
    }

    /** {@code highlander run}. */
    @Command(name = "run", mixinStandardHelpOptions = true, description = {
        "Starts a run of cron jobs now, or backfills past scheduled times.",
        "A run now is refused while another is active, unless the workload's concurrencyPolicy is Allow.",
        "A backfill starts its runs one by one, oldest first. It skips those that are queued, active or successful, so it can be repeated."}, footer = {
            "",
            "Examples:", "  highlander run nightly-report",
            "  highlander run nightly-report --set REGION=eu",
            "  highlander run nightly-report --for 2027-03-01T02:00:00Z",
            "  highlander run nightly-report --from 2027-03-01T00:00:00+01:00 --to 2027-03-08T00:00:00+01:00",
            "  highlander run nightly-report --cancel", "  highlander run nightly-report --wait", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller.",
            "With --wait, 0 only if the run has succeeded, and 1 if it has ended otherwise."})
    public static final class Run extends OrderCommand {
        @Option(names = "--for", paramLabel = "TIME", description = "Backfill this scheduled time, in RFC 3339.")
        @Nullable
        String time;
        @Option(names = "--from", paramLabel = "TIME", description = "Backfill the scheduled times from this one on; needs --to.")
        @Nullable
        String from;
        @Option(names = "--to", paramLabel = "TIME", description = "Backfill the scheduled times up to and including this one.")
        @Nullable
        String to;
        @Option(names = "--force", description = "Backfill also the times that have succeeded.")
        boolean force;
        @Option(names = "--cancel", description = "Drop the queued backfill and catch-up runs. If none is queued or active, dismiss the failed ones.")
        boolean cancel;

        @Option(names = "--wait", description = "Print the run's output until it ends, and exit with its result. Ctrl-C leaves it running. Several cron jobs run one by one, until one fails.")
        boolean wait;

        @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Set one of the cron job's parameters for this run. Can be repeated.")
        List<String> values = new ArrayList<>();

        /** A backfill is stored in the record, which only controllers write. */
        @Override
        Optional<WorkloadSelection> selection() {
            return order().equals("run") ? super.selection() : Optional.empty();
        }

        /** The server checks the values too, but rejects a very long URL before that. */
        @Override
        void check(ConsoleClient console, String name, Map<String, String> query) {
            String problem = ParameterValues.problem(assignments());
            if (problem != null) {
                throw new ConsoleException(HttpURLConnection.HTTP_CONFLICT, name + " was not started: " + problem);
            }
        }

        @Override
        int report(ConsoleClient console, String name, Map<String, String> query, JsonNode response)
                throws IOException, InterruptedException {
            if (!wait) {
                return super.report(console, name, query, response);
            }
            err().println(response.path("message").asText());
            if (response.path("run").asText().isEmpty()) {
                throw new UserError("the controller is too old for --wait; the run goes on, and `highlander logs -f "
                        + name + "` follows it");
            }
            return new RunFollower(console, name, query, response.path("run").asText(), rawOut(), err())
                    .follow();
        }

        @Override
        String order() {
            return cancel ? "cancel" : parameters().containsKey("from") ? "backfill" : "run";
        }

        @Override
        Map<String, String> parameters() {
            if (wait && (cancel || time != null || from != null || to != null)) {
                throw new UserError(
                        "--wait follows a run that starts now, so it takes no --for, --from, --to or --cancel; `highlander runs` shows a backfill's runs");
            }
            if (!values.isEmpty() && (cancel || time != null || from != null || to != null)) {
                throw new UserError(
                        "--set is for a run that starts now, so it takes no --for, --from, --to or --cancel");
            }
            if (cancel && (time != null || from != null || to != null || force)) {
                throw new UserError(
                        "--cancel drops all queued runs, so it takes no --for, --from, --to or --force");
            }
            if (time != null && from == null && to == null) {
                return range(utc("--for", time), utc("--for", time));
            }
            if (time == null && from != null && to != null) {
                return range(utc("--from", from), utc("--to", to));
            }
            if (time != null || from != null || to != null || force) {
                throw new UserError("a backfill needs either --for TIME, or both --from TIME and --to TIME");
            }
            Map<String, String> query = new LinkedHashMap<>();
            assignments().forEach((name, value) -> query.put("set." + name, value));
            return query;
        }

        private Map<String, String> assignments() {
            Map<String, String> assigned = new LinkedHashMap<>();
            for (String assignment : values) {
                String[] parts = assignment.split("=", 2);
                if (parts.length < 2 || !Format.VARIABLE.accepts(parts[0])) {
                    throw new UserError("--set is `" + assignment + "`; expected NAME=VALUE, such as REGION=eu");
                }
                // Java replaces the bytes of an argument that the locale cannot decode.
                if (assignment.contains("\uFFFD")) {
                    throw new UserError("--set " + parts[0] + " has bytes that are invalid in "
                            + System.getProperty("native.encoding") + "; write it in UTF-8");
                }
                if (assigned.put(parts[0], parts[1]) != null) {
                    throw new UserError("--set has " + parts[0] + " twice; give each parameter once");
                }
            }
            return assigned;
        }

        private Map<String, String> range(String first, String last) {
            return Map.of("from", first, "to", last, "force", Boolean.toString(force));
        }

        private static String utc(String option, String text) {
            return Timestamps.parse(text).orElseThrow(() -> new UserError(option + " is `" + text
                    + "`; expected a time with its offset, such as 2027-03-01T02:00:00Z or 2027-03-01T03:00:00+01:00"))
                    .toString();
        }
    }
}
