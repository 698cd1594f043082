package dev.highlander.app.operate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Tells workloads something, by name. */
public abstract class OrderCommand extends ConsoleCommand {
    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The workloads, as heartbeat or default/heartbeat.")
    List<String> names = new ArrayList<>();

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    /** The word of the console for what is asked. */
    abstract String order();

    @Override
    final int ask(ConsoleClient console) throws IOException, InterruptedException {
        names.forEach(WorkloadChoice::checked);
        for (String name : names) {
            try {
                out().println(console.order("api/workloads/" + name + "/" + order(), order(), choice.query())
                        .path("message").asText());
            } catch (ConsoleClient.RefusedException e) {
                if (e.code() == 404) {
                    throw WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage()));
                }
                throw e;
            }
        }
        return ExitCode.OK;
    }

    /** {@code highlander suspend}. */
    @Command(name = "suspend", mixinStandardHelpOptions = true, description = {
        "Suspends workloads. Their volumes and Services stay.",
        "They stay suspended across failovers and restarts, until they are resumed."}, footer = {"",
            "Examples:", "  highlander suspend heartbeat",
            "  highlander suspend api --kind service -n shop     where there are several of that name", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Suspend extends OrderCommand {
        @Override
        String order() {
            return "suspend";
        }
    }

    /** {@code highlander resume}. */
    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Resumes suspended workloads.", footer = {
        "", "Examples:", "  highlander resume heartbeat", "",
        "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Resume extends OrderCommand {
        @Override
        String order() {
            return "resume";
        }
    }

    /** {@code highlander restart}. */
    @Command(name = "restart", mixinStandardHelpOptions = true, description = {
        "Replaces the pods of workloads, as after a change of spec.",
        "A process never has two pods: the next is created when the old one is gone."}, footer = {"", "Examples:",
            "  highlander restart heartbeat", "  highlander workloads -o name | xargs highlander restart", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Restart extends OrderCommand {
        @Override
        String order() {
            return "restart";
        }
    }

    /** {@code highlander run}. */
    @Command(name = "run", mixinStandardHelpOptions = true, description = {"Starts a run of cron jobs now.",
        "Refused while another run is active, unless the workload's concurrencyPolicy is Allow."}, footer = {"",
            "Examples:", "  highlander run nightly-report", "  highlander logs -f nightly-report", "",
            "Exit code 0 once its Job is created, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Run extends OrderCommand {
        @Override
        String order() {
            return "run";
        }
    }
}
