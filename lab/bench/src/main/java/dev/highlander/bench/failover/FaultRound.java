package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.GuardedWorkloads.Workload;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Injects one fault into all guarded workloads at once, ends it, and waits until they have recovered. */
record FaultRound(Testbed testbed, ClusterView cluster, Witness witness, Controller controller,
        GuardedWorkloads workloads, Duration outage, RandomGenerator random) {
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofMinutes(3);
    /** How long the fault continues after the last takeover, to reveal an old instance that is still running. */
    private static final Duration AFTERMATH = Duration.ofSeconds(1);

    /** An active fault and its start time. */
    private record Injected(Duration at, Undo undo) {}

    List<Trial> run(Fault fault) throws IOException, ElectionException, InterruptedException {
        String node = fault.hitsNode() ? workloads.gather() : "";
        // Pick a random point in the renewal cycle (a sixth of the lease), since the last round aligned the renewals.
        witness.pause(Duration.ofMillis(random.nextLong(workloads.lease().toMillis() / 6)));
        workloads.awaitRecovery();
        workloads.awaitWitnesses();
        witness.ignoreSigterm(!fault.isPlanned());
        Injected injected = inject(fault, node);
        // A timeout is not an error here: the trial reports an instance that never starts.
        boolean _ = witness.within(TAKEOVER_TIMEOUT,
                () -> workloads.all().stream().filter(workload -> expected(fault, workload) == Expected.RESTARTS)
                        .allMatch(workload -> witness.startedAfter(workload.name(), injected.at)));
        witness.pause(injected.at.plus(fault.isPlanned() ? Duration.ZERO : workloads.lease()).minus(witness.now()));
        witness.pause(AFTERMATH);
        List<Workload> missed = workloads.all().stream()
                .filter(workload -> expected(fault, workload) == Expected.RESTARTS
                        && !witness.startedAfter(workload.name(), injected.at))
                .toList();
        List<Trial> failed = trials(fault, missed, injected.at);
        injected.undo.run();
        workloads.awaitRecovery();
        witness.ignoreSigterm(false);
        return Stream.concat(failed.stream(), trials(fault,
                workloads.all().stream().filter(workload -> !missed.contains(workload)).toList(), injected.at).stream())
                .toList();
    }

    private List<Trial> trials(Fault fault, List<Workload> some, Duration at) {
        return some.stream().map(workload -> witness.trial(workload.subject(), fault.id(), workload.name(),
                expected(fault, workload), at, cluster::created)).toList();
    }

    private static Expected expected(Fault fault, Workload workload) {
        return switch (fault) {
            // On busy cores, an agent's restart may take longer than the lease.
            case AGENT_KILLED, OUTAGE_AGENT_RESTART -> Expected.EITHER;
            case API_AWAY_BRIEFLY, API_AWAY_LONG, OUTAGE -> Expected.KEEPS_RUNNING;
            case CONTROLLERS_DEAD, OUTAGE_WITNESS_CUT, OUTAGE_WITNESS_RESTART ->
                workload.standby() ? Expected.RESTARTS : Expected.KEEPS_RUNNING;
            case AGENT_FROZEN, FORCE_DELETION, LEASE_DELETED, UPDATE, DRAIN, NODE_CUT_OFF, NODE_KILLED, KUBELET_FROZEN,
                    OUTAGE_HOLDER_CUT ->
                Expected.RESTARTS;
        };
    }

    private Injected inject(Fault fault, String node) throws IOException, ElectionException, InterruptedException {
        List<ProcessHandle> agents = workloads.holdersAgents(workloads.all().stream()
                .filter(workload -> workload.standby() || fault != Fault.CONTROLLERS_DEAD).toList());
        Outages outages = new Outages(testbed, cluster, witness, workloads);
        Duration at = witness.now();
        return new Injected(at, switch (fault) {
            case AGENT_KILLED -> {
                agents.forEach(ProcessHandle::destroyForcibly);
                yield Undo.NOTHING;
            }
            case AGENT_FROZEN -> Processes.freeze(agents);
            case FORCE_DELETION -> forEachHolder(pod -> cluster.client().resource(pod).withGracePeriod(0).delete());
            case LEASE_DELETED -> forEachHolder(pod -> cluster.client().leases().inNamespace(cluster.namespace())
                    .withName(GuardedPod.lease(pod).orElseThrow()).delete());
            case CONTROLLERS_DEAD -> {
                Undo restart = controller.kill();
                Undo thaw = Processes.freeze(agents);
                yield () -> {
                    thaw.run();
                    restart.run();
                };
            }
            case UPDATE -> {
                workloads.update();
                yield Undo.NOTHING;
            }
            case DRAIN -> {
                cluster.cordon(node, true);
                for (Pod pod : cluster.podsOn(node)) {
                    if (!cluster.client().pods().resource(pod).evict()) {
                        throw new IOException("the eviction of pod " + pod.getMetadata().getName() + " was refused");
                    }
                }
                yield () -> cluster.cordon(node, false);
            }
            case NODE_CUT_OFF -> testbed.cutOff(node, cluster.uidsOn(node));
            case NODE_KILLED -> testbed.kill(node, cluster.uidsOn(node));
            case KUBELET_FROZEN -> Processes.freeze(List.of(testbed.kubelet(node)));
            case API_AWAY_BRIEFLY -> freezeApiServer(workloads.lease().dividedBy(2));
            case API_AWAY_LONG -> freezeApiServer(workloads.lease().multipliedBy(3).dividedBy(2));
            case OUTAGE -> outages.alone(outage);
            case OUTAGE_HOLDER_CUT -> outages.cutHolders(node);
            case OUTAGE_WITNESS_CUT -> outages.cutStandbys(node);
            case OUTAGE_WITNESS_RESTART -> outages.restartStandbysAgents();
            case OUTAGE_AGENT_RESTART -> outages.restart(agents);
        });
    }

    private Undo forEachHolder(Consumer<Pod> action) throws IOException {
        for (Workload workload : workloads.all()) {
            action.accept(workloads.holder(workload));
        }
        return Undo.NOTHING;
    }

    private Undo freezeApiServer(Duration length) throws IOException, InterruptedException {
        Undo thaw = Processes.freeze(List.of(testbed.apiServer()));
        witness.pause(length);
        thaw.run();
        return Undo.NOTHING;
    }
}
