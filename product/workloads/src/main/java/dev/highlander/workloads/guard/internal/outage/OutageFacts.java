package dev.highlander.workloads.guard.internal.outage;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * What an estimate rests on.
 *
 * @param holder a guarded pod
 * @param standby one that waits on another node
 * @param injected whether Kubernetes replaces the pod without a controller
 * @param pinned whether its template names a node
 * @param claims those that the holder uses
 */
public record OutageFacts(Pod holder, Optional<Pod> standby, boolean injected, boolean paused, boolean pinned,
        Controller controller, List<Claim> claims, Candidates candidates) {
    /** The controller that serves the workload. */
    public sealed interface Controller {
        record Present(List<String> fencingDrivers) implements Controller {}

        record Absent() implements Controller {}

        /** There may be one, whose {@code guard.fencingDrivers} are not known. */
        record Unknown(String why) implements Controller {}
    }

    /** A PersistentVolumeClaim. */
    public sealed interface Claim {
        String name();

        /**
         * One whose volume was read.
         *
         * @param attached false if the holder runs without an attachment, as on a network file system
         * @param reachable false if other nodes could take the pod, and the volume's node affinity allows none of them
         */
        record Bound(String name, List<String> accessModes, PersistentVolume volume, boolean attached,
                boolean reachable) implements Claim {}

        /**
         * One whose volume is not known.
         *
         * @param accessModes empty if the claim is not known either
         */
        record Unknown(String name, List<String> accessModes, String why) implements Claim {}
    }

    /** The nodes on which the program could run next. */
    public sealed interface Candidates {
        /** The standby's node, or else the other ready nodes that accept the pod and reach its volumes; of a large cluster a sample. */
        record Known(List<Node> nodes) implements Candidates {}

        record Unknown(String why) implements Candidates {}
    }
}
