package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base of commands that call a console. */
public abstract class ConsoleCommand implements Callable<Integer> {
    @Mixin
    ConsoleTarget target = new ConsoleTarget();

    @Spec
    CommandSpec spec;

    @Override
    public final Integer call() throws IOException {
        mixins(ControllerNamespace.class).flatMap(options -> options.selected().stream())
                .forEach(target::defaultControllerNamespace);
        List<NamespaceOptions> namespaces = Stream
                .concat(mixins(NamespaceOptions.class), mixins(WorkloadChoice.class).map(choice -> choice.namespace))
                .toList();
        namespaces.forEach(target::select);
        selection().ifPresent(target::allowApiServer);
        try (ConsoleClient console = target.client(System.getenv(), err())) {
            namespaces.forEach(options -> options.defaultTo(target.defaultNamespace()));
            int code = ask(console);
            out().flush();
            return code;
        } catch (ConsoleException e) {
            if (e.code() == 400 || e.code() == 403 || e.code() == 404) {
                throw new UserError(String.valueOf(e.getMessage()));
            }
            err().println("highlander: " + e.getMessage());
            return ExitCode.SOFTWARE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted, for example by Ctrl-C
            return ExitCode.OK;
        }
    }

    private <T> Stream<T> mixins(Class<T> type) {
        return spec.mixins().values().stream().map(CommandSpec::userObject).filter(type::isInstance).map(type::cast);
    }

    /** The workloads of a command that also works through the API server; empty if it needs a controller. */
    Optional<WorkloadSelection> selection() {
        return Optional.empty();
    }

    /** Sends the requests, prints the result, and returns the exit code. */
    abstract int ask(ConsoleClient console) throws IOException, InterruptedException;

    final PrintWriter out() {
        return Printable.writer(rawOut());
    }

    /** For a workload's log, which is passed on as it is, colours included. */
    final PrintWriter rawOut() {
        return spec.commandLine().getOut();
    }

    final PrintWriter err() {
        return Printable.writer(spec.commandLine().getErr());
    }
}
