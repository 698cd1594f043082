package dev.highlander.workloads.guard.outage;

import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What an estimate rests on.
 *
 * @param holder a guarded pod
 * @param standby one that waits on another node
 * @param injected whether Kubernetes replaces the pod without a controller
 * @param pinned whether its template names a node
 * @param storage what is known of the holder's volumes
 * @param hostsApiServer whether the only API server is known to run on the holder's node
 * @param clearable whether enough of its witnesses are on other nodes that are ready
 * @param blockingOrdinal a lower ordinal that is not ready, if the holder's replacement would wait for it
 */
public record OutageFacts(Pod holder, Optional<Pod> standby, boolean injected, boolean paused, boolean pinned,
        Controller controller, Storage storage, Candidates candidates, boolean hostsApiServer, boolean clearable,
        Optional<String> blockingOrdinal) {
    /** For a pod that does not run yet. */
    public OutageFacts(Pod holder, Optional<Pod> standby, boolean injected, boolean paused, boolean pinned,
            Controller controller, Storage storage, Candidates candidates) {
        this(holder, standby, injected, paused, pinned, controller, storage, candidates, false, true, Optional.empty());
    }

    /** For an injected manifest, which is neither paused nor pinned, and shows no node. */
    public static OutageFacts ofManifest(Pod holder, Optional<Pod> standby, Controller controller, PodStorage storage) {
        return new OutageFacts(holder, standby, /* injected= */ true, /* paused= */ false, /* pinned= */ false,
                controller,
                new Storage(storage, Set.of(), List.of()), new Candidates.Unknown("the manifest shows no node"));
    }

    /** The controller that serves the workload. */
    public sealed interface Controller {
        /** How it classifies volumes; with the defaults if that is not known. */
        default VolumeClassifier classifier() {
            return VolumeClassifier.DEFAULT;
        }

        /** Why the controller may find a volume exclusive although the reader of these facts found it unfenced. */
        default Optional<String> doubt(PodVolume unfenced) {
            if (this instanceof Unknown(String why) && VolumeClassifier.isExclusiveIfListed(unfenced)) {
                return Optional.of(why);
            }
            return unfenced.unknown();
        }

        /** The pods are those of its tenant's controllers; none if it runs outside the cluster. */
        record Present(VolumeClassifier classifier, List<Pod> pods) implements Controller {}

        record Absent() implements Controller {}

        /** There may be one, whose {@code guard.fencingDrivers} are not known. */
        record Unknown(String why) implements Controller {}
    }

    /**
     * The holder's volumes.
     *
     * @param unreachable the names of the PersistentVolumes whose node affinity allows none of the other nodes that could take the pod
     * @param loneAttachers the pods of CSI controllers on the holder's node that have no replica on another, as namespace/name
     */
    public record Storage(PodStorage classified, Set<String> unreachable, List<String> loneAttachers) {}

    /** The nodes on which the program could run next. */
    public sealed interface Candidates {
        /** The standby's node, or else the other ready nodes that accept the pod and reach its volumes; of a large cluster a sample. */
        record Known(List<Node> nodes) implements Candidates {}

        /** Other nodes accept the pod, but their pods leave no room for it. */
        record Full(String why) implements Candidates {}

        record Unknown(String why) implements Candidates {}
    }
}
