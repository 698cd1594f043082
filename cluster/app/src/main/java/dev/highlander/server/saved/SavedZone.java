package dev.highlander.server.saved;

import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.View;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Base64;
import java.util.Optional;

/** Reads the time zone of the saved workloads from a store, for code that runs before there is an API server. */
public final class SavedZone {
    private SavedZone() {}

    /** Empty if none is saved, or this version cannot read the workloads, in which case it does not lead either. */
    public static Optional<ZoneId> of(View objects, String tenant) {
        Entry secret = objects.get(new Key("secrets", SavedSecret.NAMESPACE, SavedSecret.nameOf(tenant)));
        if (secret == null) {
            return Optional.empty();
        }
        String encoded = Json.readObject(secret.bytes()).path("data").path(SavedSecret.KEY).asText();
        try {
            return SavedFormat.decode(Base64.getDecoder().decode(encoded)).zone();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
