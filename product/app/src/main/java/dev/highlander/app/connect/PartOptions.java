package dev.highlander.app.connect;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ComponentLeases;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.Version;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and the life cycle that control plane components share: connect, join the election, run until stopped.
 */
public final class PartOptions {
    @Mixin
    public ConnectionOptions connection = new ConnectionOptions();

    @Option(names = "--id", paramLabel = "ID", description = "This process's identity in the leader election. Default: the host name and the process id.")
    @Nullable
    String id;

    /** A component that runs while it leads. */
    @FunctionalInterface
    public interface Part {
        /**
         * Starts the component.
         *
         * @param acting a client that is valid for this term
         * @return a handle that stops the component
         */
        AutoCloseable start(KubernetesClient acting, TimeSource time, InstantSource clock);
    }

    /** This process's identity in the election. */
    public String name() {
        return id != null ? id : Configuration.hostName() + "-" + ProcessHandle.current().pid();
    }

    /**
     * Runs a check against the cluster before the election, so that a mistake is reported at once.
     *
     * @param question throws {@link dev.highlander.app.cli.UserError} if the check fails
     */
    public void check(Consumer<KubernetesClient> question) {
        try (KubernetesClient client = ConnectionOptions.connect(connection.config())) {
            question.accept(client);
        }
    }

    /**
     * Runs a part whenever this process owns its lease, until the process is told to stop.
     *
     * @return the exit code
     */
    public int run(String lease, Output output, Part part) throws IOException, InterruptedException {
        return run(lease, Optional.empty(), output, part);
    }

    /** The same, with the election in a Redis if one is given. */
    public int run(String lease, Optional<RedisLeaseStoreConfig> redis, Output output, Part part)
            throws IOException, InterruptedException {
        String name = name();
        Config config = connection.config();
        Duration ttl = ComponentLeases.ttl(lease, System.getenv());
        return Foreground.run(stop -> {
            InstantSource clock = InstantSource.system();
            try (Closing closing = new Closing()) {
                SystemTime time = closing.add("time", new SystemTime(lease + "-timer"));
                KubernetesClient client = closing.add("client", ConnectionOptions.connect(config));
                output.line("Highlander " + Version.text() + ": " + name + " is a candidate for " + lease + " at "
                        + client.getMasterUrl() + (redis.isPresent() ? ", elected in " + redis.get().uri() : ""));
                Function<KubernetesClient, AutoCloseable> starter = acting -> part.start(acting, time, clock);
                Consumer<String> said = line -> output.leadership(clock.instant(), line);
                closing.add(lease, redis.isPresent()
                        ? ElectedPart.startOn(
                                LeaseManager.over(RedisLeaseStore.open(redis.get(), time), time)
                                        .with(election -> election.ttl(ttl)),
                                lease,
                                name, client, starter, time, said)
                        : ElectedPart.start(lease, ttl, name, client, starter, time, clock, said));
                stop.await();
                output.line("stopping");
            }
        });
    }
}
