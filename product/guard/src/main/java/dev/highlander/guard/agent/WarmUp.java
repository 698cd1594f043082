package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Candidate;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/**
 * Acquires and releases a Lease that exists only in memory. An agent does each about once in its life, so the JVM would otherwise load and link that
 * code during a hand-over, while no program runs.
 */
final class WarmUp implements Gate, KubernetesApi {
    private static final String NAME = "warm-up";

    private String lease = new LeaseRecord("1", LeaseRecord.fresh().fields()).json(NAME);
    private State state = State.WAITING;
    private long epoch;

    private WarmUp() {}

    /** Returns the record that is left. */
    static LeaseRecord run(Duration duration, TimeSource time, InstantSource clock) throws IOException {
        WarmUp memory = new WarmUp();
        Agent agent = new Agent(memory,
                new KubernetesGuardLease(new RemoteLeaseObject(memory, NAME, NAME),
                        new Candidate(NAME, NAME, NAME, duration), "", time, clock),
                duration, Duration.ZERO, time, new Agent.Listener() {});
        Duration _ = agent.step();
        memory.state = State.DONE;
        Duration _ = agent.step();
        return LeaseRecord.parse(memory.lease);
    }

    @Override
    public Optional<GateStatus> status() {
        return Optional.of(new GateStatus(NAME, state, epoch, 0, Set.of(), Liveness.ALIVE));
    }

    @Override
    public void grant(Grant given) {
        epoch = given.epoch();
    }

    @Override
    public Response send(String method, String path, String body) {
        if (!body.isEmpty()) {
            lease = body;
        }
        return new Response(200, lease);
    }
}
