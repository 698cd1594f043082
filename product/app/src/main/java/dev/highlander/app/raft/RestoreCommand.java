package dev.highlander.app.raft;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.RaftRecovery;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Starts a Raft group again from a backup. */
@Command(name = "restore", mixinStandardHelpOptions = true, description = {
    "Restores a backup into one node's directory. That node starts as the only member, and the others join it.",
    "First stop all old members, and run \"raft recover --forget\" on each that still has a log.",
    "Epochs may have been granted after the backup, so --above-epoch or --fence-namespace is required."}, footer = {"",
        "Examples:",
        "  highlander raft restore raft.backup --data-dir /var/lib/raft --self a=10.0.0.1:7070 --above-epoch 5000",
        "  highlander raft restore raft.backup --data-dir /var/lib/raft --self a=10.0.0.1:7070 --fence-namespace default",
        "",
        "Exit code 0, 2 if an old member runs, the directory has a log, or the backup is damaged."})
final class RestoreCommand implements Callable<Integer> {
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(20);

    @Parameters(index = "0", paramLabel = "FILE", description = "A file of \"raft backup\".")
    Path file = Path.of("");

    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The directory of the node's log (raft.dataDir).")
    Path folder = Path.of("");

    @Option(names = "--self", required = true, paramLabel = "ID=HOST:PORT", description = "This node's id and address.")
    String self = "";

    @Option(names = "--group", paramLabel = "NAME", defaultValue = "default", description = "The tenant. Default: default.")
    String group = "default";

    @Option(names = "--above-epoch", paramLabel = "EPOCH", description = "At least the highest epoch ever granted. Too high does no harm.")
    @Nullable
    Long above;

    @Option(names = "--fence-namespace", paramLabel = "NAME", description = "Read that epoch from the controllers' fence in this namespace.")
    @Nullable
    String fenceNamespace;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "How to reach the fence. Default: KUBECONFIG, ~/.kube/config, or the pod's service account.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig's context. Default: the current one.")
    @Nullable
    String context;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        try {
            RaftMember member = RaftMember.parse(self);
            Epoch floor = floor();
            RaftRecovery.restore(file, folder, group, member, floor);
            spec.commandLine().getOut().println("restored; epochs continue above " + floor + ". Start " + member.id()
                    + ", then the others without their old logs");
            return ExitCode.OK;
        } catch (IOException | IllegalArgumentException e) {
            throw new UserError(RaftCommand.reason(e));
        }
    }

    private Epoch floor() throws InterruptedException {
        if (above != null && fenceNamespace == null) {
            return RaftCommand.epoch(above);
        }
        if (above == null && fenceNamespace != null) {
            return readFence(fenceNamespace);
        }
        throw new UserError(
                "expected one of --above-epoch and --fence-namespace, so that no epoch from after the backup is granted again");
    }

    private Epoch readFence(String namespace) throws InterruptedException {
        String problem;
        try (KubernetesClient client = Clusters.connect(Optional.ofNullable(kubeconfig),
                Optional.ofNullable(context))) {
            Epoch highest = new KubernetesFence(client, namespace, group).highest(OwnershipStores.leaderLease(group))
                    .toCompletableFuture().get(FENCE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (highest.isAfter(Epoch.NONE)) {
                return highest;
            }
            problem = "tenant " + group + " has no fence there";
        } catch (ExecutionException e) {
            problem = "cannot read the fence: " + Objects.requireNonNullElse(e.getCause(), e).getMessage();
        } catch (TimeoutException e) {
            problem = "no response within " + FENCE_TIMEOUT.toSeconds() + " s";
        }
        throw new UserError(
                "--fence-namespace " + namespace + ": " + problem + "; correct that, or give --above-epoch");
    }
}
