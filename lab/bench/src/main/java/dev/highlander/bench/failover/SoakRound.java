package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.CronChecker.Unreported;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.StatusReader.Reading;
import dev.highlander.workloads.guard.failover.Switchover;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Injects one fault of a soak test, heals it, and waits for a full recovery. */
record SoakRound(Testbed testbed, ClusterView view, SoakCluster cluster, Witness witness, StatusReader reader,
        SoakMonitor monitor, SoakRecord record) {
    /** Longer than the kubelet's longest back-off. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(6);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Returns whether the cluster has recovered. */
    boolean run(SoakFault fault) throws IOException, ElectionException, InterruptedException {
        if (fault.movesLeader()) {
            moveLeader();
        }
        Instance victim = switch (fault.kind()) {
            // These have no victim, so they do not wait for a cron run.
            case OUTAGE, UPDATE, LEADER_KILLED, LEADER_DELETED -> awaitRunning(SoakWorkload.STEADY);
            case NODE_CUT_OFF, NODE_KILLED, DRAIN, OUTAGE_AND_CUT, CONTAINER_KILLED, AGENT_KILLED, FORCE_DELETION ->
                awaitRunning(fault.victim());
        };
        // A cron run's pod may be younger than the latest reading.
        Reading reading = await("a leader, and the victim's pod", () -> monitor.latest().filter(
                next -> next.pods().stream().anyMatch(pod -> pod.getMetadata().getUid().equals(victim.pod()))));
        record.faultBegins(describe(fault, victim));
        Duration began = witness.now();
        Undo undo = inject(fault, victim, reading);
        witness.pause(fault.length());
        undo.run();
        Duration ended = witness.now();
        record.tell("soak", "the fault is over");
        if (fault.kind().hidesCompletion()) {
            record.add(new Unreported(victim.node(), began, ended));
        }
        if (!awaitRecovery(Optional.of(ended))) {
            return false;
        }
        witness.pause(fault.pause());
        // Wait for correct statuses, since the next fault would mask a wrong one. The status check reports any that
        // stays wrong.
        boolean _ = witness.within(SoakRecord.STATUS_LIMIT.plusSeconds(5), record::statusesAreRight);
        return true;
    }

    /** Waits for every node, pod, program and scheduled time, and records the outcome. */
    boolean awaitRecovery(Optional<Duration> faultEnded) throws InterruptedException {
        Duration deadline = witness.now().plus(RECOVERY_TIMEOUT);
        List<String> missing;
        do {
            witness.pause(POLL);
            missing = monitor.latest().map(this::missing).orElse(List.of("the API server or a leader"));
        } while (!missing.isEmpty() && witness.now().compareTo(deadline) < 0);
        if (missing.isEmpty()) {
            record.recovered(faultEnded.map(witness.now()::minus));
        } else {
            record.notRecovered("still missing after " + RECOVERY_TIMEOUT.toMinutes() + " min: "
                    + String.join(", ", missing));
        }
        return missing.isEmpty();
    }

    private Undo inject(SoakFault fault, Instance victim, Reading reading)
            throws IOException, InterruptedException {
        String node = victim.node();
        switch (fault.kind()) {
            case NODE_CUT_OFF -> {
                return testbed.cutOff(node, view.uidsOn(node));
            }
            case NODE_KILLED -> {
                return testbed.kill(node, view.uidsOn(node));
            }
            case DRAIN -> {
                cluster.drain(node);
                return () -> view.cordon(node, false);
            }
            case OUTAGE -> {
                return testbed.killApiServer();
            }
            case OUTAGE_AND_CUT -> {
                Undo boot = testbed.killApiServer();
                witness.pause(FailoverOptions.LEASE);
                Undo reconnect = testbed.cutOff(node, view.uidsOn(node));
                boot.run();
                return reconnect;
            }
            case UPDATE -> cluster.update();
            case CONTAINER_KILLED -> kill(fault, Processes.programsOf(List.of(victim.pod())));
            case AGENT_KILLED -> kill(fault, Processes.agentsOf(List.of(victim.pod())));
            case FORCE_DELETION -> reading.pods().stream()
                    .filter(pod -> pod.getMetadata().getUid().equals(victim.pod()))
                    .forEach(pod -> view.client().resource(pod).withGracePeriod(0).delete());
            case LEADER_KILLED ->
                kill(fault, Processes.controllersOf(exposedController(reading).getMetadata().getName()));
            case LEADER_DELETED -> view.client().resource(exposedController(reading)).delete();
        }
        return Undo.NOTHING;
    }

    private void kill(SoakFault fault, List<ProcessHandle> processes) throws IOException {
        if (processes.isEmpty() && (fault.kind().hitsLeader() || fault.victim() != SoakWorkload.CRON)) {
            throw new IOException(fault.kind().id() + " found no process to kill");
        }
        processes.forEach(ProcessHandle::destroyForcibly);
        record.tell("soak", "processes killed: " + processes.size());
    }

    private static String describe(SoakFault fault, Instance victim) {
        String holder = "the holder of " + fault.victim().id();
        String length = " for " + fault.length().toSeconds() + " s";
        return fault.kind().id() + switch (fault.kind()) {
            case NODE_CUT_OFF, NODE_KILLED, DRAIN, OUTAGE_AND_CUT ->
                ": " + victim.node() + ", with " + holder + "," + length;
            case CONTAINER_KILLED, AGENT_KILLED, FORCE_DELETION -> ": " + holder;
            case OUTAGE -> length;
            case UPDATE, LEADER_KILLED, LEADER_DELETED -> "";
        };
    }

    /** A step-down gives the successor only a head start, so it may have to be repeated. */
    private void moveLeader() throws IOException, ElectionException, InterruptedException {
        Duration deadline = witness.now().plus(RECOVERY_TIMEOUT);
        Reading reading = await("a leader", monitor::latest);
        while (isSpared(reading.leader())) {
            if (witness.now().compareTo(deadline) > 0) {
                throw new IOException(
                        "step-down did not move the leadership within " + RECOVERY_TIMEOUT.toMinutes() + " min");
            }
            record.tell("soak", "the leader steps down");
            reader.stepDown(reading.leader(), exposedController(reading));
            boolean _ = witness.within(SoakRecord.STATUS_LIMIT,
                    () -> monitor.latest().filter(next -> !isSpared(next.leader())).isPresent());
            reading = await("a leader", monitor::latest);
        }
    }

    private List<String> missing(Reading reading) {
        List<String> missing = new ArrayList<>(SoakCluster.NODES.stream().filter(node -> !view.isReady(node)).toList());
        if (reading.controllers().size() != 2 || !reading.controllers().stream()
                .allMatch(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion())) {
            missing.add("two ready controllers");
        }
        for (SoakWorkload workload : SoakWorkload.values()) {
            if (workload == SoakWorkload.CRON ? !record.cronHasCaughtUp() : !isComplete(workload, reading)) {
                missing.add("workload " + workload.id());
            }
        }
        return missing;
    }

    private boolean isComplete(SoakWorkload workload, Reading reading) {
        List<Pod> pods = reading.podsOf(workload);
        Optional<String> holder = record.running(workload).map(Instance::pod);
        return pods.size() == workload.pods()
                && pods.stream().anyMatch(pod -> holder.equals(Optional.of(pod.getMetadata().getUid())))
                && pods.stream().allMatch(pod -> Switchover.isAtGate(pod)
                        && pod.getSpec().getContainers().getFirst().getCommand().contains(cluster.revision(workload)));
    }

    private Instance awaitRunning(SoakWorkload workload) throws ElectionException, InterruptedException {
        return await(workload.id() + " to run", () -> record.running(workload));
    }

    private <T> T await(String what, Supplier<Optional<T>> value) throws ElectionException, InterruptedException {
        List<T> found = new ArrayList<>();
        witness.await(what, () -> value.get().map(found::add).isPresent());
        return found.getFirst();
    }

    private static Pod exposedController(Reading reading) throws IOException {
        return reading.controllers().stream().filter(pod -> !isSpared(pod)).findFirst()
                .orElseThrow(() -> new IOException("a controller's pod has vanished without a fault"));
    }

    private static boolean isSpared(Pod pod) {
        return SoakCluster.SPARED_NODE.equals(pod.getSpec().getNodeName());
    }
}
