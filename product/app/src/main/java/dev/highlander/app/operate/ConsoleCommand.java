package dev.highlander.app.operate;

import dev.highlander.app.UserError;
import dev.highlander.app.lifecycle.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that asks a console. */
public abstract class ConsoleCommand implements Callable<Integer> {
    @Mixin
    ConsoleTarget target = new ConsoleTarget();

    @Spec
    CommandSpec spec;

    @Override
    public final Integer call() throws IOException {
        try (ConsoleClient console = target.client(System.getenv(), err())) {
            int code = ask(console);
            out().flush();
            return code;
        } catch (ConsoleClient.RefusedException e) {
            if (e.code() == 400 || e.code() == 403 || e.code() == 404) {
                throw new UserError(String.valueOf(e.getMessage()));
            }
            err().println("highlander: " + e.getMessage());
            return ExitCode.SOFTWARE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // told to stop, as by Ctrl-C
            return ExitCode.OK;
        }
    }

    /** Asks, prints what is answered, and returns the exit code. */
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
