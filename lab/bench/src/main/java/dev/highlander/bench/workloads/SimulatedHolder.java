package dev.highlander.bench.workloads;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.AgentWitnessing;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates a guarded pod's lease holder with the agent's production lease and witness code. It has its own UDP socket,
 * but no gate or watch. Not thread-safe.
 */
final class SimulatedHolder {
    private static final Logger LOG = LoggerFactory.getLogger(SimulatedHolder.class);
    private static final Duration TOLERANCE = Duration.ofMinutes(15);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final String name;
    private final Duration duration;
    private final TimeSource time;
    private final AgentWitnessing witnessing;
    private final KubernetesGuardLease lease;

    SimulatedHolder(String name, Duration duration, KubernetesApi api, TimeSource time, InstantSource clock)
            throws IOException {
        this.name = name;
        this.duration = duration;
        this.time = time;
        LeaseObject object = new RemoteLeaseObject(api, VariedPods.NAMESPACE, name);
        this.witnessing = new AgentWitnessing(
                new WitnessSettings(VariedPods.NAMESPACE, name, name, duration, TOLERANCE),
                new AgentWitnessing.Ports(object,
                        new Marker(new RemoteLeaseObject(api, VariedPods.NAMESPACE, PodLayout.markerName(name))),
                        UdpNetwork.keepingSockets(), new Saved(), Datagrams::random, (_, _) -> false, _ -> {}),
                time);
        this.lease = new KubernetesGuardLease(object, new LeaseRecord.Candidate(name, name, name, duration), "",
                () -> true, witnessing, time, clock);
    }

    /** Acquires the lease, and returns once it is renewed through heartbeats to a witness. */
    void start() throws IOException, InterruptedException {
        boolean _ = lease.initialize();
        while (!renew() || lease.lastRecord().filter(record -> record.writeInterval().isPositive()).isEmpty()) {
            if (!maintain()) {
                Thread.sleep(PAUSE);
            }
        }
    }

    /** Renews until it is interrupted, and reports each time from the start of a renewal to the end of the next, in nanoseconds. */
    void run(LongAccumulator gaps) throws InterruptedException {
        long renewedAt = time.nanos();
        while (true) {
            Thread.sleep(Collections.max(List.of(duration.dividedBy(6).minus(time.since(renewedAt)), PAUSE)));
            long began = time.nanos();
            boolean renewed = renew();
            gaps.accumulate(time.nanos() - renewedAt);
            renewedAt = renewed ? began : renewedAt;
            boolean _ = maintain();
        }
    }

    /** As an agent does, it asks the witness if the API server fails. */
    private boolean renew() {
        try {
            return lease.hold(name, true) instanceof GuardLease.Result.Held;
        } catch (IOException failure) {
            try {
                return lease.extend(name).duration().equals(duration);
            } catch (IOException e) {
                LOG.debug("event=not-renewed lease={} reason=\"{}; {}\"", name, failure.getMessage(), e.getMessage());
                return false;
            }
        }
    }

    /** Returns whether it has found its first witness. */
    private boolean maintain() {
        try {
            witnessing.maintain(Optional.empty());
        } catch (IOException e) {
            LOG.debug("event=not-maintained lease={} reason=\"{}\"", name, e.getMessage());
        }
        return witnessing.pollFoundWitnesses();
    }

    private static final class Saved implements Holder.Memory {
        private String text = "";

        @Override
        public String load() {
            return text;
        }

        @Override
        public void save(String next) {
            text = next;
        }
    }
}
