package dev.highlander.app.connect.stores;

import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.raft.RaftAdmin;
import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.membership.DnsMembers;
import dev.highlander.ownership.raft.membership.DnsNames;
import dev.highlander.ownership.raft.tls.TlsFiles;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Maps the controller's configuration to the Raft library's. */
public final class RaftSettings {

    /** The timeout of a request to one member. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * Ratis' gRPC logs platform details to standard error. The logger is kept here, because the JDK forgets the level of an unreferenced
     * one.
     */
    private static final Logger GRPC = Logger.getLogger("org.apache.ratis.thirdparty");

    static {
        GRPC.setLevel(Level.WARNING);
    }

    private RaftSettings() {}

    /**
     * The node that this configuration describes.
     *
     * @throws UserError if a setting is malformed
     */
    static RaftConfig.Builder node(HighlanderConfig config) {
        HighlanderConfig.Raft raft = config.raft();
        try {
            Optional<DnsMembers> found = discovery(config);
            RaftConfig.Builder builder = found.isPresent()
                    ? RaftConfig.builder(found.get().self(config.id()), found.get())
                    : RaftConfig.builder(config.id(), fixed(raft));
            Duration election = electionTimeout(config.leader().lockTtl());
            builder.groups(List.of(config.tenant())).removalGrace(raft.removalGrace())
                    .leaseTtl(config.leader().lockTtl())
                    .electionTimeout(election, election.multipliedBy(2));
            if (!raft.bind().isEmpty()) {
                builder.bind(raft.bind());
            }
            raft.dataDir().ifPresent(builder::dataDir);
            raft.tlsDir().ifPresent(folder -> builder.tls(TlsFiles.in(folder)));
            if (raft.insecure()) {
                builder.insecure();
            }
            return builder;
        } catch (IllegalArgumentException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The shortest election timeout for a lease. A longer lease is chosen for slow machines, and helps only if Raft's leader lasts there too. The longest
     * election stays below a third of the lease, so that failover takes no longer for it.
     */
    static Duration electionTimeout(Duration ttl) {
        return Duration.ofMillis(Math.clamp(ttl.toMillis() * 15 / 100, 150, 1500));
    }

    /**
     * The configured members, resolved now.
     *
     * @throws UserError if they cannot be resolved, or are malformed
     */
    public static List<RaftMember> members(HighlanderConfig config) {
        try {
            Optional<DnsMembers> found = discovery(config);
            return found.isPresent() ? found.get().members() : fixed(config.raft());
        } catch (IllegalArgumentException | IOException e) {
            throw new UserError("raft: " + e.getMessage());
        }
    }

    /**
     * An admin client for the configured members.
     *
     * @throws UserError if it names none, or they can't be found, or its certificates can't be read
     */
    public static RaftAdmin admin(HighlanderConfig config, TimeSource time) {
        Path folder = config.raft().tlsDir().orElse(null);
        if (folder == null && !config.raft().insecure()) {
            throw new UserError("raft: no certificates given; expected --raft-tls-dir, or --raft-insecure");
        }
        try {
            return RaftAdmin.connect(config.tenant(), members(config), folder == null ? null : TlsFiles.in(folder),
                    time, TIMEOUT);
        } catch (IOException e) {
            throw new UserError("raft: " + e.getMessage());
        }
    }

    private static Optional<DnsMembers> discovery(HighlanderConfig config) {
        HighlanderConfig.Raft raft = config.raft();
        if (raft.members().size() != 1 || !DnsMembers.accepts(raft.members().getFirst())) {
            return Optional.empty();
        }
        return Optional.of(
                new DnsMembers(raft.members().getFirst(), config.id(), raft.expected(), DnsNames.ofMachine()));
    }

    private static List<RaftMember> fixed(HighlanderConfig.Raft raft) {
        return raft.members().stream().map(RaftMember::parse).toList();
    }
}
