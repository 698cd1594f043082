package dev.highlander.server.servers;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.console.model.RefusedException;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.workloads.base.api.ApiErrors;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;

/** The guards' Leases that named one server as their holder's at the time when they were read. */
record ServerLeases(KubernetesClient client, String server, List<Held> leases) {
    record Held(String namespace, String name, LeaseRecord record) {
        @Override
        public String toString() {
            return namespace + "/" + name + " (epoch " + record.epoch() + ")";
        }
    }

    static ServerLeases read(KubernetesClient client, String server) {
        List<Held> held = new ArrayList<>();
        for (Lease lease : client.leases().inAnyNamespace().withLabel(LeaseRecord.LABEL, "true").list().getItems()) {
            LeaseRecord record;
            try {
                record = LeaseRecord.parse(client.getKubernetesSerialization().asJson(lease));
            } catch (IOException e) {
                throw new RefusedException("cannot read the Lease " + lease.getMetadata().getName() + ": " + e);
            }
            // A lock ends with the server's Lease that it names, unless it was restored.
            boolean followsServer = LockRecords.serverOf(record).isPresent() && !record.isRestored();
            if (record.get(Field.NODE).equals(server) && !record.get(Field.HOLDER).isEmpty() && !followsServer) {
                held.add(new Held(lease.getMetadata().getNamespace(), lease.getMetadata().getName(), record));
            }
        }
        return new ServerLeases(client, server, held);
    }

    boolean isEmpty() {
        return leases.isEmpty();
    }

    /**
     * Forces the failover of each Lease for the epoch that was read, so a later holder is not affected. Returns
     * sentences for the user.
     */
    String force() {
        List<String> forced = new ArrayList<>();
        List<String> inDoubt = new ArrayList<>();
        for (Held lease : leases) {
            // After a restore or a loss of changes, the real holder may be on a server that is still running.
            if (lease.record.isRestored()) {
                inDoubt.add(lease.toString());
            } else if (annotate(lease)) {
                forced.add(lease.toString());
            }
        }
        String result = forced.isEmpty()
                ? "No failover was forced"
                : "Forced the failover of " + String.join(", ", forced) + ". Warning: a program that still runs on "
                        + server + " now runs twice";
        return inDoubt.isEmpty()
                ? result
                : result + ". These leases were restored, so another server may hold them, and they keep waiting: "
                        + String.join(", ", inDoubt);
    }

    /** False if the Lease has been deleted. */
    private boolean annotate(Held lease) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/annotations").put(Field.FORCE_FAILOVER.annotation(),
                Long.toString(lease.record.epoch()));
        try {
            client.leases().inNamespace(lease.namespace).withName(lease.name)
                    .patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                return false;
            }
            throw new RefusedException("server " + server + " is removed, but the failover of " + lease
                    + " could not be forced: " + ApiErrors.message(e) + "; repeat the command");
        }
    }
}
