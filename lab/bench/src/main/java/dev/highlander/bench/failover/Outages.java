package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.GuardedWorkloads.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Kills the API server and its store, and injects a second fault while witnesses keep the programs' leases alive. */
record Outages(Testbed testbed, ClusterView cluster, Witness witness, GuardedWorkloads workloads) {
    /** The fault to inject during the outage. */
    private interface Second {
        Undo inject() throws IOException, InterruptedException;
    }

    /**
     * An outage without a second fault. It then waits two lease durations, to reveal any unnecessary pod replacement.
     */
    Undo alone(Duration length) throws IOException, ElectionException, InterruptedException {
        Undo undo = during(Duration.ZERO, () -> Undo.NOTHING, length);
        witness.pause(workloads.lease().multipliedBy(2));
        return undo;
    }

    /**
     * Partitions the holders and restarts the API server at once, so that successors encounter witness promises that
     * are still valid.
     */
    Undo cutHolders(String node) throws IOException, ElectionException, InterruptedException {
        List<String> pods = cluster.uidsOn(node);
        return during(workloads.lease(), () -> testbed.cutOff(node, pods), Duration.ZERO);
    }

    /** Cuts off the standbys, which are on the other node. */
    Undo cutStandbys(String holdersNode) throws IOException, ElectionException, InterruptedException {
        String node = GuardedWorkloads.NODES.get(1 - GuardedWorkloads.NODES.indexOf(holdersNode));
        List<String> pods = cluster.uidsOn(node);
        return during(workloads.lease(), () -> testbed.cutOff(node, pods), workloads.lease());
    }

    Undo restartStandbysAgents() throws IOException, ElectionException, InterruptedException {
        List<String> standbys = new ArrayList<>();
        for (Workload workload : workloads.all()) {
            standbys.addAll(workloads.standbys(workload));
        }
        return restart(Processes.agentsOf(standbys));
    }

    Undo restart(List<ProcessHandle> agents) throws IOException, ElectionException, InterruptedException {
        return during(workloads.lease(), () -> {
            agents.forEach(ProcessHandle::destroyForcibly);
            return Undo.NOTHING;
        }, workloads.lease());
    }

    /** Runs an outage, and returns once the API server is back. The result ends the second fault. */
    private Undo during(Duration before, Second second, Duration after)
            throws IOException, ElectionException, InterruptedException {
        Undo recover = testbed.killApiServer();
        witness.pause(before);
        Undo undo = second.inject();
        witness.pause(after);
        recover.run();
        witness.await("the API server", cluster::responds);
        return undo;
    }
}
