package dev.highlander.server.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.View;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.fence.FileFence;
import dev.highlander.workloads.base.objects.Marks;
import java.io.IOException;
import java.nio.file.Path;

/** The file in which a server with a store of its own keeps its leader's epoch. */
public final class EpochFile {
    private EpochFile() {}

    public static FileFence open(Path home) throws IOException {
        return FileFence.open(home.resolve("epoch"));
    }

    /** Raises it to the highest epoch on restored objects, which the next leader would otherwise take for the work of a newer one. */
    static void raiseTo(View objects, Path home) throws IOException {
        long highest = 0;
        String tenant = "";
        for (String collection : WorkloadProgress.COLLECTIONS) {
            for (Entry entry : objects.range(Range.collection(collection))) {
                String owner = entry.document().index().labels().get(Marks.TENANT);
                long epoch = owner == null ? 0 : epochOf(entry);
                if (owner != null && epoch > highest && epoch <= Marks.HIGHEST_PLAUSIBLE_EPOCH) {
                    highest = epoch;
                    tenant = owner;
                }
            }
        }
        if (highest == 0) {
            return;
        }
        FileFence fence = open(home);
        LeaseName lease = OwnershipStores.leaderLease(tenant);
        Epoch epoch = new Epoch(highest);
        if (epoch.isAfter(fence.highest(lease).toCompletableFuture().join())) {
            var _ = fence.raise(lease, HolderId.of("restore", "0"), epoch).toCompletableFuture().join();
        }
    }

    private static long epochOf(Entry entry) {
        JsonNode annotations = Json.readObject(entry.bytes()).at("/metadata/annotations");
        return annotations.path(Marks.EPOCH).asLong();
    }
}
