package dev.highlander.app.cli;

import dev.highlander.pki.HostName;
import dev.highlander.resources.Workload;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.internal.config.IncludeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the configuration for commands: file, environment and flags of this process. */
public final class Configuration {
    private Configuration() {}

    /**
     * Loads the configuration.
     *
     * @param file the file, or null for the default location
     * @param flags values by flag, with both dashes
     * @throws UserError with a line for each problem
     */
    public static LoadedConfig load(@Nullable Path file, Map<String, String> flags) {
        return load(file, flags, null);
    }

    /** The same, with the included files from the disk only if {@code includes} is null. */
    static LoadedConfig load(@Nullable Path file, Map<String, String> flags, @Nullable IncludeSource includes) {
        ConfigSources sources = new ConfigSources(Optional.ofNullable(file), System.getenv(), flags, hostName());
        try {
            return includes == null ? ConfigReader.load(sources) : ConfigReader.load(sources, includes);
        } catch (InvalidConfigException e) {
            throw error("the configuration", e.problems());
        }
    }

    /** The file in one of the default places, if there is one. */
    public static Optional<Path> locate() {
        return new ConfigSources(Optional.empty(), System.getenv(), Map.of(), "").locate();
    }

    /**
     * Rejects an edit with a workload that a start would refuse.
     *
     * @throws UserError with a line for each such problem
     */
    public static void rejectRefused(String subject, List<Workload> workloads, List<Problem> problems) {
        // The list of problems has a limit.
        if (problems.stream().anyMatch(problem -> problem.severity() == Problem.Severity.WORKLOAD_ERROR)
                || workloads.stream().anyMatch(workload -> !Refusal.of(workload).isEmpty())) {
            throw error(subject,
                    problems.stream().filter(problem -> problem.severity() != Problem.Severity.WARNING).toList());
        }
    }

    /** A line for each problem, under a heading if there are several. */
    public static UserError error(String subject, List<Problem> problems) {
        return new UserError(problems.stream().map(Problem::toString).collect(Collectors.joining("\n  ",
                problems.size() == 1 ? "" : subject + " has " + problems.size() + " problems:\n  ", "")));
    }

    /** This host's name, in lower case and without its domain. */
    public static String hostName() {
        try {
            String name = HostName.read();
            int dot = name.indexOf('.');
            return (dot < 0 ? name : name.substring(0, dot)).toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            return "localhost";
        }
    }
}
