package dev.highlander.server.up;

import dev.highlander.app.cli.ProgramLimitOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.server.node.RuntimeChoice;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that limit host programs, and by which they share the variables and the output of {@code up}, as in an app's container. */
final class HostProgramOptions implements AutoCloseable {
    @Option(names = "--inherit-env", description = "Host programs get the variables of this process, such as PATH, except those that Highlander itself reads.")
    boolean inheritEnv;

    @Option(names = "--print-output", description = "Also print each line of a host program, after its name, for \"docker logs\" or the journal.")
    boolean printOutput;

    @Mixin
    ProgramLimitOptions limits = new ProgramLimitOptions();

    private InheritedVariables variables = new InheritedVariables(Map.of(), false);
    private @Nullable PrintedOutput printed;

    /** Throws {@link UserError} if the node, or the controller that reloads the file, is another process. */
    void check(int nodes, int controllers) {
        if (nodes > 0 && (inheritEnv || printOutput)) {
            throw new UserError((inheritEnv ? "--inherit-env" : "--print-output")
                    + " is for the node in this process; leave out --nodes " + nodes);
        }
        if (inheritEnv && controllers != 1) {
            throw new UserError("--inherit-env must know which variables the controller reads; leave out --controllers "
                    + controllers);
        }
    }

    /** Puts the options into effect until {@link #close}. */
    RuntimeChoice applyTo(RuntimeChoice runtime, boolean usesPostgres) throws IOException {
        if (inheritEnv) {
            variables = new InheritedVariables(InheritedVariables.readEnvironment(), usesPostgres);
        }
        Optional<Consumer<String>> printer = Optional.empty();
        if (printOutput) {
            printed = new PrintedOutput();
            printer = Optional.of(printed::printLine);
        }
        return new RuntimeChoice(runtime.kind(), runtime.podRange(), runtime.logs(),
                new HostOptions(variables::get, printer, limits.limits(), false));
    }

    /** Where {@code up} prints its own messages. */
    PrintWriter messages(PrintWriter usual) {
        return printed == null ? usual : printed.messages();
    }

    /** Call it with each configuration, before that takes effect. Returns its argument. */
    LoadedConfig withholdVariablesOf(LoadedConfig loaded) {
        variables.withhold(loaded.config());
        return loaded;
    }

    @Override
    public void close() {
        if (printed != null) {
            printed.close();
        }
    }
}
