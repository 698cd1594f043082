package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GateVersion;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks the holder of a guard's lease to hand over to a standby. It names the successor in the Lease and deletes the holder's pod, so that the
 * kubelet stops the program with its preStop hook, stop signal and grace period. This needs no controller. A host program has no standby, so its pod is replaced on another server.
 */
public final class Switchover {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TRIES = 5;

    private Switchover() {}

    /** There is nobody to hand over, or nobody to hand over to. */
    public static final class ImpossibleException extends Exception {
        ImpossibleException(String message) {
            super(message);
        }
    }

    /**
     * Asks.
     *
     * @param pods those of one workload
     * @param successor a standby; any if empty
     * @return what will happen, in a sentence
     */
    public static String request(KubernetesClient client, List<Pod> pods, Optional<String> successor, Instant now)
            throws IOException, ImpossibleException {
        List<String> leases = pods.stream().flatMap(pod -> GuardedPod.lease(pod).stream()).distinct().toList();
        if (leases.size() != 1) {
            throw new ImpossibleException(leases.isEmpty()
                    ? "it has no guarded pod; a switchover needs `guard: {standbys: 1}`"
                    : "each of its pods has a lease of its own, and no standby");
        }
        LeaseObject lease = new RemoteLeaseObject(new ClientApi(client, TIMEOUT),
                pods.getFirst().getMetadata().getNamespace(), leases.getFirst());
        for (int i = 0; i < TRIES; i++) {
            LeaseRecord record = lease.read().filter(read -> !read.get(Field.HOLDER).isEmpty())
                    .orElseThrow(() -> new ImpossibleException("no pod holds its lease at the moment"));
            String holder = record.get(Field.HOLDER);
            if (LockRecords.serverOf(record).isPresent()) {
                if (successor.isPresent()) {
                    throw new ImpossibleException("a program with `failover` has no standbys; leave out the successor");
                }
                // Its next copy avoids a server on which a lease was lost.
                LeaseRecord leaving = record.with(Field.SWITCHOVER, LeaseRecord.ANYBODY).with(Field.LOST_POD_UID, "")
                        .with(Field.LOST_NODE, record.get(Field.NODE)).with(Field.LOST_AT, now.toString());
                if (lease.write(leaving).isPresent()) {
                    return restartElsewhere(client, pods, record);
                }
                continue;
            }
            List<String> standbys = pods.stream().filter(GuardedPod::isAtGate).map(pod -> pod.getMetadata().getName())
                    .filter(name -> !name.equals(holder)).sorted().toList();
            if (successor.equals(Optional.of(holder))) {
                return holder + " holds the lease already";
            }
            if (standbys.isEmpty() || !successor.map(standbys::contains).orElse(true)) {
                throw new ImpossibleException(standbys.isEmpty()
                        ? "no standby waits to take over from " + holder
                                + "; set `guard.standbys`, or wait until its pod runs"
                        : successor.orElseThrow() + " is no standby; expected one of " + String.join(", ", standbys));
            }
            for (Pod pod : pods) {
                if (record.get(Field.POD_UID).equals(pod.getMetadata().getUid())) {
                    refuseLateWrites(client, pod);
                }
            }
            if (lease.write(record.with(Field.SWITCHOVER, successor.orElse(LeaseRecord.ANYBODY))).isPresent()) {
                return holder + " stops its program and hands over to "
                        + successor.orElse(String.join(" or ", standbys)) + deleteHolder(client, pods, record);
            }
        }
        throw new IOException(
                "the Lease " + leases.getFirst() + " has changed " + TRIES + " times between a read and a write");
    }

    /**
     * A silent node may be unable to flush the holder's writes before the standby starts. The controller's list of drivers does not matter here, because a
     * standby on another node cannot share an exclusive disk.
     */
    private static void refuseLateWrites(KubernetesClient client, Pod holder) throws ImpossibleException {
        String node = holder.getSpec().getNodeName();
        // Kubernetes marks the pods of a silent node as not ready.
        if (node == null || new PodFacts(holder).ready()) {
            return;
        }
        StorageReader reader = new StorageReader(client, VolumeClassifier.DEFAULT);
        PodStorage storage = reader.read(holder);
        if (!storage.isUnfenced()) {
            return;
        }
        Optional<NodeView> view = ApiErrors.ifAllowed(() -> reader.reads().nodeView(node));
        if (view.isEmpty() || (view.get().isSilent() && view.get().outOfService().isEmpty())) {
            throw new ImpossibleException((view.isEmpty()
                    ? "its holder is not ready, and this account may not read whether its node is silent: "
                    : "its holder's node is silent: ") + LateWrites.waysOn(storage, node));
        }
    }

    private static String restartElsewhere(KubernetesClient client, List<Pod> pods, LeaseRecord lock) {
        for (Pod pod : pods) {
            if (lock.get(Field.POD_UID).equals(pod.getMetadata().getUid())) {
                delete(client, pod);
            }
        }
        return "the program stops on server " + lock.get(Field.NODE) + ", and starts on another if one can take it";
    }

    private static void delete(KubernetesClient client, Pod pod) {
        ObjectMeta metadata = pod.getMetadata();
        client.raw("/api/v1/namespaces/" + metadata.getNamespace() + "/pods/" + metadata.getName(), "DELETE",
                Map.of("apiVersion", "v1", "kind", "DeleteOptions", "preconditions", Map.of("uid", metadata.getUid())));
    }

    /** Without the deletion the gate stops the program by itself. Returns what the user should know, as the end of a sentence. */
    private static String deleteHolder(KubernetesClient client, List<Pod> pods, LeaseRecord record) {
        String uid = record.get(Field.POD_UID);
        // An outdated gate may hang on some stop signals.
        Optional<Pod> holder = pods.stream()
                .filter(pod -> uid.equals(pod.getMetadata().getUid()) && !GateVersion.guardsOnlyMain(pod.getSpec()))
                .findFirst();
        try {
            holder.ifPresent(pod -> delete(client, pod));
            return "";
        } catch (KubernetesClientException e) {
            return "; its pod could not be deleted (" + e.getMessage()
                    + "), so the program gets SIGTERM, and no preStop hook runs";
        }
    }

    /** Whether a guarded pod has started far enough to hold the lease or to take it. */
    public static boolean isAtGate(Pod pod) {
        return GuardedPod.isAtGate(pod);
    }
}
