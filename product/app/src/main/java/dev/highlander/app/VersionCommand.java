package dev.highlander.app;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code --version} as a command, as kubectl and Helm have it. */
@Command(name = "version", mixinStandardHelpOptions = true, description = "Prints the version of this program; `status` shows a controller's.", footer = {
    "", "Examples:", "  highlander version", "", "Exit code 0."})
final class VersionCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().printVersionHelp(spec.commandLine().getOut());
    }
}
