package dev.highlander.app.shards;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the commands for shards. */
@Command(name = "shards", mixinStandardHelpOptions = true, description = "Divides keys among workers, each key with exactly one owner.", footer = {
    "", "Examples:", "  kubectl apply -f examples/shards/quickstart.yaml",
    "  highlander shards get                        each shard's share and load",
    "  highlander shards explain configmap/key-17   a key's owner, and why",
    "  highlander shards drain demo-1               moves its keys to other workers",
    "  highlander shards retry                      tries the dead letters again",
    "  highlander shards plan --add 2               what would move if two workers joined", "",
    "\"highlander shards COMMAND --help\" shows the details."}, subcommands = {GetCommand.class, ExplainCommand.class,
        PlanCommand.class, DrainCommand.Drain.class, DrainCommand.Undrain.class, RebalanceCommand.class,
        RetryCommand.class,
        ShardManagerCommand.class, ShardWorkerCommand.class, ShardLabelsCommand.class})
public final class ShardsCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
