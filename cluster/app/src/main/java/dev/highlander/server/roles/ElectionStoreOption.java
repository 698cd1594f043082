package dev.highlander.server.roles;

import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the replicas of the scheduler or the controller manager elect their leader. */
final class ElectionStoreOption {
    @Option(names = "--election-store", paramLabel = "URL", defaultValue = "${env:HIGHLANDER_ELECTION_STORE}", description = "Elect the leader in this Redis: redis://user:password@host:6379/0. All replicas need the same one, and each cluster its own database. Environment: HIGHLANDER_ELECTION_STORE. Default: a Lease in kube-system.")
    @Nullable
    String url;

    /** Empty for a Lease. */
    Optional<RedisLeaseStoreConfig> redis() {
        if (url == null || url.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(RedisLeaseStoreConfig.of(url));
        } catch (IllegalArgumentException e) {
            throw new UserError("--election-store: " + e.getMessage());
        }
    }
}
