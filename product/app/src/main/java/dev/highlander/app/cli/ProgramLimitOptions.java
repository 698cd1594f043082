package dev.highlander.app.cli;

import dev.highlander.host.ProgramCount;
import dev.highlander.host.ProgramLimits;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set a server's {@link ProgramLimits}. */
public final class ProgramLimitOptions {
    private static final int MAX = 100_000;
    private static final String ANY_SERVER = "";

    @Option(names = ProgramLimits.PROGRAMS_OPTION, paramLabel = "N", description = "How many host programs a server runs at once. Runs of jobs get a tenth more. Default: 1000.")
    int programs = ProgramLimits.DEFAULT.programs();

    @Option(names = ProgramLimits.FAILOVER_OPTION, paramLabel = "N", description = "How many of those may have failover. Default: all.")
    @Nullable
    Integer failover;

    /** Throws {@link UserError} if an option is out of range. */
    public ProgramLimits limits() {
        return new ProgramLimits(checked(ProgramLimits.PROGRAMS_OPTION, programs),
                checked(ProgramLimits.FAILOVER_OPTION, failover == null ? programs : failover));
    }

    /**
     * Warns of the servers that could not run their workers and one run of each of their jobs at once. A file does not
     * say how many servers there are, so the programs that name none count for each.
     */
    public List<String> warnings(List<Workload> workloads) {
        ProgramLimits limits = limits();
        Map<String, ProgramCount> byServer = count(workloads);
        ProgramCount unplaced = byServer.getOrDefault(ANY_SERVER, ProgramCount.NONE);
        List<String> warnings = new ArrayList<>();
        for (Map.Entry<String, ProgramCount> entry : byServer.entrySet()) {
            boolean isAny = entry.getKey().equals(ANY_SERVER);
            ProgramCount count = isAny ? unplaced : unplaced.plus(entry.getValue());
            String limit = limits.exceededBy(ProgramCount.NONE, count);
            if (limit != null) {
                warnings.add("warning: " + (isAny ? "one server" : "server " + entry.getKey()) + " may get "
                        + count.all() + " programs at once, " + count.workers()
                        + " of them workers, and some would wait: " + limit
                        + ". Give the option to `up` and to `validate`");
                if (isAny) {
                    break;
                }
            }
        }
        return warnings;
    }

    private static Map<String, ProgramCount> count(List<Workload> workloads) {
        Map<String, ProgramCount> byServer = new TreeMap<>();
        for (Workload workload : workloads) {
            WorkloadSpec spec = workload.spec().orElse(null);
            if (spec != null && spec.template().isHostProgram() && !spec.template().suspend()) {
                PodTemplate program = spec.template();
                // With failover, the server is only a preference.
                byServer.merge(program.failsOver() ? ANY_SERVER : program.server().orElse(ANY_SERVER),
                        ProgramCount.one(!(spec instanceof CronJobSpec), program.failsOver()), ProgramCount::plus);
            }
        }
        return byServer;
    }

    private static int checked(String option, int value) {
        if (value < 1 || value > MAX) {
            throw new UserError(option + " " + value + ": expected 1 to " + MAX);
        }
        return value;
    }
}
