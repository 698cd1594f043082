package dev.highlander.app.guard.drill.storage;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;

/** Tells from a kubelet's Lease whether its node is cut off. It compares no clocks of different machines. */
final class Heartbeat {
    static final String NAMESPACE = "kube-node-lease";

    private final KubernetesClient client;
    private final String node;
    private final TimeSource time;
    private String version = "";
    private long changed;

    Heartbeat(KubernetesClient client, String node, TimeSource time) {
        this.client = client;
        this.node = node;
        this.time = time;
    }

    /** Whether two renewals are missing, counted from the first call. A kubelet renews four times in its Lease's duration. */
    boolean isSilent() {
        Lease lease = client.leases().inNamespace(NAMESPACE).withName(node).get();
        if (lease == null) {
            throw new DrillAborted("node " + node + " has no Lease in " + NAMESPACE + "; it may have been deleted");
        }
        if (!version.equals(lease.getMetadata().getResourceVersion())) {
            version = lease.getMetadata().getResourceVersion();
            changed = time.nanos();
        }
        return time.since(changed).toSeconds() >= lease.getSpec().getLeaseDurationSeconds() / 2;
    }
}
