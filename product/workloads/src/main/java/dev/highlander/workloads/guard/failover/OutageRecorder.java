package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.reasons.Durations;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.Recovery;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the outage of each {@link Recovery} on the new holder's pod, once. One for each term; thread-safe for different workloads. */
public final class OutageRecorder {
    private static final Logger log = LoggerFactory.getLogger(OutageRecorder.class);

    private final BiConsumer<Pod, ObjectNode> patcher;
    /** By the time of the grant. */
    private final Map<WorkloadKey, Map<String, State>> states;

    private enum State {
        AWAITED, DONE
    }

    /** The patcher sends a merge patch. */
    public OutageRecorder(BiConsumer<Pod, ObjectNode> patcher, WorkloadMemory memory) {
        this.states = memory.newMap();
        this.patcher = patcher;
    }

    void record(GuardSnapshot snapshot) {
        WorkloadKey key = snapshot.target().key();
        Map<String, State> before = states.getOrDefault(key, Map.of());
        Map<String, State> after = new HashMap<>();
        for (Recovery recovery : Recovery.of(snapshot)) {
            String grant = recovery.failover().time();
            if (recovery.recorded().isEmpty() && (before.containsKey(grant) || recovery.isMeasurable(snapshot.now()))) {
                after.put(grant, before.get(grant) == State.DONE || recovery.wasNeverUnready(snapshot.now())
                        ? State.DONE
                        : recovery.outage(snapshot.now()).map(outage -> write(key, recovery, outage))
                                .orElse(State.AWAITED));
            }
        }
        states.compute(key, (_, _) -> after.isEmpty() ? null : after);
    }

    /** A figure for the status must not fail a reconciliation. */
    private State write(WorkloadKey key, Recovery recovery, Duration outage) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/annotations").put(Recovery.ANNOTATION, recovery.annotation(outage));
        try {
            patcher.accept(recovery.holder(), patch);
            log.info("ready after a failover workload=\"{}\" pod={} outage=\"{}\"", key, recovery.failover().to(),
                    Durations.readable(outage));
            return State.DONE;
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isConflict(e)) {
                log.warn("cannot record the outage of a failover workload=\"{}\" pod={} error=\"{}\"", key,
                        recovery.failover().to(), ApiErrors.message(e));
            }
            return ApiErrors.isPermanent(e) ? State.DONE : State.AWAITED;
        }
    }
}
