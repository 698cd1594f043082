package dev.highlander.workloads.internal.kinds.host;

import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import java.util.Map;

/** Warns once of each host program that may start on any of several servers, and does not fail over. One for each term. */
public final class UnplacedPrograms {
    /** Marks the Node of an {@code up --store --address}. */
    private static final String SERVER_LABEL = "highlander.plexobject.io/api-port";

    private final LeaderApi leader;
    private final boolean singleServer;
    private final Map<WorkloadKey, Boolean> checked;

    public UnplacedPrograms(LeaderApi leader, boolean singleServer) {
        this.singleServer = singleServer;
        this.leader = leader;
        this.checked = leader.memory().newMap();
    }

    public void check(Snapshot snapshot) {
        Rendering rendering = snapshot.rendering().orElse(null);
        if (singleServer || rendering == null || !isUnplaced(rendering.spec().template())) {
            checked.remove(snapshot.key());
            return;
        }
        // The event needs an object.
        if (checked.containsKey(snapshot.key()) || snapshot.main().isEmpty()) {
            return;
        }
        List<Node> servers = leader.reader().hostNodes();
        if (servers.stream().anyMatch(UnplacedPrograms::sharesItsStore)) {
            leader.events().warning(snapshot, Reason.NoServerChosen,
                    "it may start on any server, and waits for that one"
                            + " if it is lost; add `failover: true`, or `server: NAME` if it belongs to one machine");
        }
        if (!servers.isEmpty()) {
            checked.put(snapshot.key(), true);
        }
    }

    private static boolean isUnplaced(PodTemplate program) {
        PodSpec pod = program.template().map(PodTemplateSpec::getSpec).orElseGet(PodSpec::new);
        return program.isPlainProcess() && !program.failsOver() && program.server().isEmpty()
                && program.nodeSelector().isEmpty() && program.affinity().isEmpty() && pod.getNodeSelector().isEmpty()
                && pod.getAffinity() == null && pod.getNodeName() == null;
    }

    private static boolean sharesItsStore(Node node) {
        return !new MarkedObject(node).label(SERVER_LABEL).isEmpty();
    }
}
