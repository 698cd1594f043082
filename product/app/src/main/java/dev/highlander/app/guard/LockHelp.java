package dev.highlander.app.guard;

import dev.highlander.app.cli.KubectlPlugin;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Fits the options that {@code lock} shares with the controller to its help. Those that mean nothing to a lock are hidden, and still accepted. */
final class LockHelp implements IModelTransformer {
    private static final List<String> HIDDEN = List.of("--all-namespaces", "-A", "--prune", "--cluster-name", "--port",
            "--console-", "--raft-bind", "--raft-data-dir", "--raft-expected", "--raft-removal-grace");
    private static final Map<String, String> DESCRIPTIONS = Map.of(
            "--id", "The holder's name, shown to waiting processes. Default: the host name.",
            "--tenant", "Separates locks of the same name in Redis, a database and Raft. Default: default.",
            "--namespace", "The namespace of the Kubernetes Lease. Default: default.",
            "--storage-type", "Where the lease is kept: redis, db, raft or lease. Default: redis.",
            "--raft-members", "The members of the Raft group; or dns:SERVICE:PORT for the pods of a headless service.",
            "--raft-insecure", "Connect to the Raft group without TLS.");

    @Override
    public CommandSpec transform(CommandSpec command) {
        for (OptionSpec option : List.copyOf(command.options())) {
            String name = option.longestName();
            if (HIDDEN.stream().anyMatch(name::startsWith)) {
                command.remove(option).addOption(option.toBuilder().hidden(true).build());
            } else if (DESCRIPTIONS.containsKey(name)) {
                // Outside kubectl, -n would be taken for flock's "do not wait".
                command.remove(option)
                        .addOption(option.toBuilder().description(DESCRIPTIONS.get(name))
                                .names(KubectlPlugin.isActive() ? option.names() : new String[]{name}).build());
            }
        }
        return command;
    }
}
