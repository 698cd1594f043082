package dev.highlander.app.controller;

import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.resources.config.HighlanderConfig;
import java.util.Optional;

/** The address of the controller's store as it is given to guard agents, who bring their own credentials. */
final class GuardStoreUrl {
    private GuardStoreUrl() {}

    /** Empty if guards count in this cluster only. */
    static Optional<String> of(HighlanderConfig config, OwnershipStore store) {
        return store.type().spansClusters() && config.cluster().guardAcrossClusters()
                ? Optional.of(withoutMasks(store.address()))
                : Optional.empty();
    }

    /** A store's address shows each secret as three stars, which an agent would take for the password. */
    static String withoutMasks(String address) {
        return address.replaceFirst("^(redis[^/]*//).*@", "$1").replace(":***@", "@")
                .replaceAll("(?<=[?&])\\w+=\\*{3}&?", "")
                .replaceAll("[?&](?=#|$)", "");
    }
}
