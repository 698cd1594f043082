package dev.highlander.workloads.guard.outage;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.reasons.Durations;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.outage.NodeLoss.Effect;
import dev.highlander.workloads.guard.outage.NodeLoss.Outcome;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Predicts a {@link NodeLoss}. It only reads, and judges a guarded holder by its {@link Verdict}. */
public record NodeLossReader(KubernetesClient client, OutageReader outages) {
    /** The names of the nodes; of a large cluster the first. */
    public List<String> nodes() {
        return outages.listedNodes().stream().map(node -> node.getMetadata().getName()).sorted().toList();
    }

    /**
     * The prediction; empty if there is no such node.
     *
     * @param targets the guarded workloads of all nodes
     * @param controllers gives the controller that serves a pod
     * @param policies gives the policy of a declared process or service, if its spec is known
     */
    public Optional<NodeLoss> read(String node, List<GuardTarget> targets, Function<Pod, Controller> controllers,
            Function<WorkloadKey, Optional<NodeLossPolicy>> policies) {
        ClusterReads reads = ClusterReads.of(new ApiReader(client));
        if (!Format.SUBDOMAIN.accepts(node) || reads.node(node).isEmpty()) {
            return Optional.empty();
        }
        boolean hostsApiServer = outages.hostsApiServer(node);
        List<Effect> effects = new ArrayList<>();
        Set<String> judged = new HashSet<>();
        for (GuardTarget target : targets) {
            target.pods().forEach(pod -> judged.add(pod.getMetadata().getUid()));
            if (hostsApiServer || target.pods().stream().anyMatch(pod -> node.equals(pod.getSpec().getNodeName()))) {
                for (OutageReader.Placement placement : outages.placements(target)) {
                    if (node.equals(placement.holder().getSpec().getNodeName())) {
                        effects.add(onLostNode(target, placement, controllers.apply(placement.holder())));
                    } else if (hostsApiServer) {
                        effects.add(withoutApiServer(target.key().name(), placement, node));
                    }
                }
            }
        }
        UnguardedSingletons unguarded = new UnguardedSingletons(client, outages, policies);
        for (Pod pod : reads.podsOn(node)) {
            if (judged.contains(pod.getMetadata().getUid()) || new PodFacts(pod).ended() || pod.isMarkedForDeletion()) {
                continue;
            }
            if (GuardedPod.isGuarded(pod.getSpec())) {
                effects.add(Effect.unknown(pod.getMetadata().getName(), pod,
                        "the pod belongs to no workload that is known here"));
            } else {
                unguarded.effect(pod).ifPresent(effects::add);
            }
        }
        effects.sort(
                Comparator.comparing(Effect::outcome).thenComparing(Effect::namespace).thenComparing(Effect::name));
        return Optional.of(new NodeLoss(node, hostsApiServer, effects));
    }

    private Effect onLostNode(GuardTarget target, OutageReader.Placement placement, Controller controller) {
        String name = target.key().name();
        if (placement.lease().isEmpty() && placement.pods().size() > 1) {
            return Effect.unknown(name, placement.holder(), "its Lease cannot be read, so the holder is not known");
        }
        Verdict verdict = Verdict.of(outages.facts(target, placement, controller));
        return verdict.state() == Verdict.State.UNKNOWN
                ? Effect.unknown(name, placement.holder(), verdict.cause())
                : Effect.of(name, placement.holder(), verdict.outage(), verdict.cause(), verdict.remedy());
    }

    private Effect withoutApiServer(String name, OutageReader.Placement placement, String node) {
        Pod holder = placement.holder();
        if (placement.lease().isEmpty()) {
            return Effect.unknown(name, holder, "its Lease cannot be read, so its witnesses are not known");
        }
        LeaseView lease = placement.lease().get();
        if (lease.witnessed().isVouchedForWithout(outages.lostWith(node))) {
            return new Effect(name, holder, Outcome.STOPS, Durations.readable(GuardedPod.outageTolerance(holder)),
                    "it runs on its witnesses, and stops shortly before the outage tolerance ends",
                    "bring the API server back by then, or run three API servers");
        }
        return new Effect(name, holder, Outcome.STOPS, Durations.readable(LeaseView.durationOf(lease.record())),
                "it would reach neither the API server nor enough witnesses",
                "run controllers on three nodes, and keep the outage tolerance above zero");
    }
}
