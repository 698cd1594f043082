package dev.highlander.bench.election.server;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The kinds of lease stores that several processes can share. */
public enum StoreKind {
    /** Redis. */
    REDIS("redis", "--redis-uri"),
    /** PostgreSQL. */
    POSTGRES("postgres", "--database-url"),
    /** Kubernetes' Lease objects. */
    KUBERNETES("kubernetes", "--kubeconfig"),
    /** Kubernetes' Lease objects, with each process's leases held in a session. */
    SESSIONS("sessions", "--kubeconfig");

    private final String id;
    private final String option;

    StoreKind(String id, String option) {
        this.id = id;
        this.option = option;
    }

    /** Looks up a kind by its id. */
    public static Optional<StoreKind> of(String id) {
        return Arrays.stream(values()).filter(kind -> kind.id.equals(id)).findFirst();
    }

    /** Its name on the command line. */
    public String id() {
        return id;
    }

    /** The command-line option for an existing server of this kind. */
    public String option() {
        return option;
    }

    /**
     * A store of this kind.
     *
     * @param address an existing server's address; null to start a temporary server
     * @throws IllegalArgumentException if the address is for another kind of store
     */
    public StoreUnderTest at(@Nullable StoreAddress address) {
        boolean fits = address == null || switch (this) {
            case REDIS -> address instanceof StoreAddress.Redis;
            case POSTGRES -> address instanceof StoreAddress.Postgres;
            case KUBERNETES -> address instanceof StoreAddress.Kubernetes;
            case SESSIONS -> address instanceof StoreAddress.InSessions;
        };
        if (!fits) {
            throw new IllegalArgumentException("address: " + address + ", expected that of a store of kind " + id);
        }
        return new OfKind(this, address);
    }

    private record OfKind(StoreKind kind, @Nullable StoreAddress address) implements StoreUnderTest {
        @Override
        public String name() {
            return kind.id();
        }

        @Override
        public StoreServer start(TimeSource time)
                throws ElectionException, NotAvailableException, IOException, InterruptedException {
            if (address != null) {
                return new SomebodysServer(kind.id() + " (given)", address);
            }
            return switch (kind) {
                case REDIS -> RedisServer.start(time);
                case POSTGRES -> PostgresServer.start(time);
                case KUBERNETES -> KubernetesServer.start(time);
                case SESSIONS -> new InSessions(KubernetesServer.start(time));
            };
        }
    }
}
