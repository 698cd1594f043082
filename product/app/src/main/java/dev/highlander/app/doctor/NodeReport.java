package dev.highlander.app.doctor;

import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.document.NearestName;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.guard.outage.NodeLoss;
import dev.highlander.workloads.guard.outage.NodeLossReader;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** {@code doctor --node}: what the loss of one node would do. */
record NodeReport(NodeLoss loss) {
    static NodeReport read(KubernetesClient client, String node, Optional<HighlanderConfig> given, Instant now) {
        try {
            NodeLossReader reader = new NodeLossReader(client, new OutageReader(client, now));
            List<Pod> guarded = LivePods.matching(client.pods().inAnyNamespace(),
                    pod -> GuardedPod.isGuarded(pod.getSpec()));
            return new NodeReport(reader
                    .read(node, FailoverCheck.targets(client, guarded), new InstalledControllers(client, given)::of,
                            _ -> Optional.empty())
                    .orElseThrow(() -> new UserError("--node " + node + ": no such node; "
                            + NearestName.of(node, reader.nodes())
                                    .map(meant -> "did you mean " + meant + "?")
                                    .orElse("`kubectl get nodes` lists them"))));
        } catch (KubernetesClientException e) {
            throw new UserError("cannot read the cluster: " + ApiErrors.message(e)
                    + "; --node needs to read nodes, and the pods, Deployments and StatefulSets of all namespaces");
        }
    }

    void print(PrintWriter out) {
        out.println(loss.summary() + ".");
        if (loss.effects().isEmpty()) {
            return;
        }
        out.println();
        Table table = new Table(List.of("NAMESPACE", "NAME", "POD", "NODE", "GUARDED", "OUTCOME", "AFTER"));
        for (NodeLoss.Effect effect : loss.effects()) {
            table.row(List.of(effect.namespace(), effect.name(), effect.pod().getMetadata().getName(),
                    effect.pod().getSpec().getNodeName(),
                    effect.guarded() ? "yes" : "no", effect.outcome().text(), effect.after()));
        }
        table.print(out);
        for (NodeLoss.Effect effect : loss.effects()) {
            if (!effect.cause().isEmpty()) {
                out.printf("%n%s/%s: %s%n", effect.namespace(), effect.name(), Printable.line(effect.cause()));
                effect.remedy().lines().forEach(line -> out.println("  -> " + Printable.line(line)));
            }
        }
    }
}
