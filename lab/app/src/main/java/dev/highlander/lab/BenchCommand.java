package dev.highlander.lab;

import dev.highlander.bench.ApiCommand;
import dev.highlander.bench.ClusterCommand;
import dev.highlander.bench.ElectionCommand;
import dev.highlander.bench.FailoverCommand;
import dev.highlander.bench.FaultsCommand;
import dev.highlander.bench.RaftCommand;
import dev.highlander.bench.RaftFaultsCommand;
import dev.highlander.bench.ShardFaultsCommand;
import dev.highlander.bench.ShardsCommand;
import dev.highlander.bench.SoakCommand;
import dev.highlander.bench.StoreCommand;
import dev.highlander.bench.WorkloadsCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code highlander bench}: the parent command of all benchmarks and fault-injection suites. */
@Command(name = "bench", mixinStandardHelpOptions = true, description = "Runs benchmarks and fault-injection suites.", footer = {
    "", "Examples:",
    "  highlander bench simulate --seeds 10000    simulated faults for the lease protocol",
    "  highlander bench faults --runs 1           real faults on real stores, once each",
    "  highlander bench raft-faults --runs 1      real faults in a Raft group, once each",
    "  highlander bench shard-faults              real faults for shard workers and managers",
    "  highlander bench election --quick          leader election on each store, beside other libraries",
    "  highlander bench raft --quick              Raft on three nodes, beside etcd",
    "  highlander bench api --quick               the API server beside a minimal baseline",
    "  highlander bench store --quick             the stores behind it, beside etcd",
    "  highlander bench cluster --quick           pods bound to many simulated nodes, a Deployment, memory",
    "  highlander bench workloads --quick         a thousand singletons: start, idle cost, takeover",
    "  highlander bench failover --quick          a node is lost under a guarded workload: overlap and gap",
    "  highlander bench shards --quick            key look-up, managers and workers, balance", "",
    "\"highlander bench COMMAND --help\" shows the details."}, subcommands = {
        SimulateCommand.class, FaultsCommand.class, ElectionCommand.class, RaftCommand.class, RaftFaultsCommand.class,
        ShardsCommand.class, ShardFaultsCommand.class, ApiCommand.class, ClusterCommand.class,
        WorkloadsCommand.class, FailoverCommand.class, SoakCommand.class, StoreCommand.class})
public final class BenchCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
