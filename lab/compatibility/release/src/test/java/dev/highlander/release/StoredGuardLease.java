package dev.highlander.release;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A guard's Lease in which every field has a value of its own. */
final class StoredGuardLease {
    private final LeaseObject lease;

    StoredGuardLease(KubernetesClient client) {
        lease = new RemoteLeaseObject(new ClientApi(client, Stores.TIMEOUT), "default", "guard.process.stored");
    }

    void write() throws IOException {
        Map<LeaseRecord.Field, String> fields = new EnumMap<>(LeaseRecord.Field.class);
        for (LeaseRecord.Field field : LeaseRecord.Field.values()) {
            fields.put(field, Integer.toString(100 + fields.size()));
        }
        fields.put(LeaseRecord.Field.ACQUIRED, "2026-01-01T00:00:01.000001Z");
        fields.put(LeaseRecord.Field.RENEWED, "2026-01-01T00:00:02.000002Z");
        LeaseRecord _ = lease.write(new LeaseRecord("", fields)).orElseThrow();
    }

    List<String> describe() throws IOException {
        return lease.read().orElseThrow().fields().entrySet().stream().map(Object::toString).sorted().toList();
    }
}
