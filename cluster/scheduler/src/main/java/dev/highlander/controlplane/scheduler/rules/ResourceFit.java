package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Resources;
import dev.highlander.host.ProgramCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects nodes whose free allocatable resources do not cover the pod's requests (NodeResourcesFit). Reports every
 * insufficient resource.
 */
final class ResourceFit implements Filter {
    @Override
    public Test prepare(PodFacts pod, Cluster cluster) {
        Resources wanted = pod.demands().requests();
        ProgramCount program = ProgramCount.of(pod.demands().nodeSelector(), pod.labels());
        return node -> {
            String limit = node.exceededLimit(program);
            return limit == null && fits(wanted, node) ? null : refusal(wanted, limit, node);
        };
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return Set.of(ClusterEvent.ROOM);
    }

    /** The allocation-free fast path. A zero request fits even on an overcommitted node. */
    private static boolean fits(Resources wanted, NodeState node) {
        return fits(wanted.milliCpu(), node.allocatableMilliCpu(), node.requestedMilliCpu())
                && fits(wanted.memory(), node.allocatableMemory(), node.requestedMemory())
                && ((wanted.ephemeralStorage() == 0 && wanted.extended().isEmpty())
                        || othersFit(wanted, node.facts().allocatable(), node.requested()));
    }

    private static boolean othersFit(Resources wanted, Resources offered, Resources taken) {
        for (Map.Entry<String, Long> entry : wanted.extended().entrySet()) {
            if (!fits(entry.getValue(), offered.extended(entry.getKey()), taken.extended(entry.getKey()))) {
                return false;
            }
        }
        return fits(wanted.ephemeralStorage(), offered.ephemeralStorage(), taken.ephemeralStorage());
    }

    private static boolean fits(long wanted, long offered, long taken) {
        return wanted == 0 || wanted <= offered - taken;
    }

    private static @Nullable Refusal refusal(Resources wanted, @Nullable String limit, NodeState node) {
        Resources offered = node.facts().allocatable();
        Resources taken = node.requested();
        Shortage shortage = new Shortage();
        if (limit != null) {
            shortage.add(limit, node.facts().pods() > 0);
        }
        shortage.check("cpu", wanted.milliCpu(), offered.milliCpu(), taken.milliCpu());
        shortage.check("memory", wanted.memory(), offered.memory(), taken.memory());
        shortage.check("ephemeral-storage", wanted.ephemeralStorage(), offered.ephemeralStorage(),
                taken.ephemeralStorage());
        wanted.extended()
                .forEach((name, amount) -> shortage.check(name, amount, offered.extended(name), taken.extended(name)));
        return new Refusal(List.copyOf(shortage.reasons), shortage.evictionHelps);
    }

    /** Collects insufficient resources. Preemption helps only if the pod would fit on the empty node. */
    private static final class Shortage {
        private final List<String> reasons = new ArrayList<>(2);
        private boolean evictionHelps = true;

        void check(String resource, long wanted, long offered, long taken) {
            if (!fits(wanted, offered, taken)) {
                add("Insufficient " + resource, wanted <= offered);
            }
        }

        void add(String reason, boolean roomIfEmpty) {
            reasons.add(reason);
            evictionHelps &= roomIfEmpty;
        }
    }
}
