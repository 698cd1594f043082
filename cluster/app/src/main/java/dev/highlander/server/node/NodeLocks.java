package dev.highlander.server.node;

import static dev.highlander.host.ProgramLock.LEASES;
import static java.util.Objects.requireNonNull;

import dev.highlander.controlplane.node.ProgramLocks;
import dev.highlander.controlplane.node.internal.RootPaths;
import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.server.LockRequest;
import dev.highlander.guard.server.LockResult;
import dev.highlander.guard.server.ServerGuard;
import dev.highlander.host.ProgramLock;
import dev.highlander.host.StartClaim;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a node the leases and locks of {@link ServerGuard}. Open it before anything else, because programs that have outlived a crash run
 * on only if their leases are extended within seconds. Thread-safe.
 */
public final class NodeLocks implements ProgramLocks, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeLocks.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Duration LEASE_POLL = Duration.ofMillis(100);
    private static final Duration LOCK_POLL = Duration.ofMillis(500);

    private final Path nodeDirectory;
    private final TimeSource time;
    private final InstantSource clock;
    /** The thread that renews a lease must not wait for a log. */
    private final ExecutorService logger = Executors
            .newSingleThreadExecutor(Thread.ofVirtual().name("server-lease-log").factory());
    private volatile @Nullable Connection connection;
    private volatile Consumer<PodUid> kill = _ -> {
        throw new IllegalStateException("the node has not started yet");
    };
    /** Null until a program needs a lock. Written under this object's monitor. */
    private volatile @Nullable ServerGuard guard;
    private boolean closed;

    private record Connection(KubernetesClient client, String node) {}

    /** Resumes the leases that an earlier process of this boot has held for the node. */
    public NodeLocks(Path nodeDirectory, TimeSource time, InstantSource clock) throws IOException {
        this.nodeDirectory = nodeDirectory;
        this.time = time;
        this.clock = clock;
        if (Files.exists(idFile()) && ServerGuard.isUsed(stateDirectory())) {
            ServerGuard _ = guard();
        }
    }

    /** From now on the leases can be written. Close this object before the client. */
    public void connect(KubernetesClient client, String node) {
        connection = new Connection(client, node);
    }

    @Override
    public Result take(Pod pod, int attempt) throws IOException {
        ProgramLock lock = ProgramLock.of(pod.getSpec()).orElseThrow();
        ServerGuard server = guard();
        ServerGuard.Epoch epoch = server.epoch(lock.leaseDuration(), lock.outageTolerance()).orElse(null);
        if (epoch == null) {
            return new Result.Waiting("its server does not hold its lease yet", LEASE_POLL);
        }
        ObjectMeta metadata = pod.getMetadata();
        LockRequest request = new LockRequest(metadata.getNamespace(), lock.name(), metadata.getName(),
                metadata.getUid(),
                pod.getSpec().getNodeName(), lock.workOf(pod));
        ServerGuard.Start start = StartClaim.isMade(pod) ? ServerGuard.Start.FIRST : ServerGuard.Start.BEFORE_CLAIM;
        return switch (server.take(request, epoch, attempt > 0 ? ServerGuard.Start.RESTART : start)) {
            case LockResult.Taken(long number) -> new Result.Taken(number,
                    new GateOptions.ServerEpoch(epoch.directory(), epoch.name().number(), lock.leaseDuration()));
            case LockResult.Waiting(String cause) -> new Result.Waiting(cause, LOCK_POLL);
            case LockResult.Completed(String byPod) -> new Result.Completed(byPod);
        };
    }

    @Override
    public void release(PodUid pod, Ending ending) throws IOException {
        ServerGuard server = guard;
        if (server != null) {
            server.release(pod.value(), switch (ending) {
                case COMPLETED -> GuardLease.Outcome.COMPLETED;
                case STOPPED -> GuardLease.Outcome.STOPPED;
                case FAILED -> GuardLease.Outcome.CRASHED;
                case LEASE_LOST -> GuardLease.Outcome.RENEWAL_FAILED;
            });
        }
    }

    @Override
    public Set<PodUid> pods() {
        ServerGuard server = guard;
        return server == null ? Set.of() : server.pods().stream().map(PodUid::new).collect(Collectors.toSet());
    }

    @Override
    public void onLoss(Consumer<PodUid> killer) {
        kill = killer;
    }

    /** Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        ServerGuard server = guard;
        if (!closed && server != null) {
            server.close();
        }
        closed = true;
        logger.close();
    }

    private synchronized ServerGuard guard() throws IOException {
        ServerGuard server = guard;
        if (server == null) {
            Files.createDirectories(LEASES,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (!RootPaths.onlyRootCanChange(LEASES)) {
                throw new IOException(LEASES + " can be changed by another account than root; delete it");
            }
            if (Files.notExists(idFile())) {
                Files.writeString(idFile(), UUID.randomUUID().toString());
            }
            server = new ServerGuard(stateDirectory(), () -> requireNonNull(connection).node(), this::send,
                    this::killProgram,
                    time, clock, line -> logger.execute(() -> log.info("{}", line)));
            guard = server;
        }
        return server;
    }

    /** Tells the node's directory from a later one at the same path. */
    private Path idFile() {
        return nodeDirectory.resolve("lease-id");
    }

    private Path stateDirectory() throws IOException {
        String identity = Files.readString(BOOT_ID) + nodeDirectory.toRealPath() + "\n"
                + Files.readString(idFile(), StandardCharsets.ISO_8859_1);
        return LEASES.resolve(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString());
    }

    private void killProgram(String podUid) {
        log.warn("killing the program of pod {}, because its lock no longer names it", podUid);
        kill.accept(new PodUid(podUid));
    }

    private CompletableFuture<KubernetesApi.Response> send(String method, String path, String body) {
        Connection known = connection;
        return known == null
                ? CompletableFuture.failedFuture(new IOException("the API server has not started yet"))
                : ClientApi.sendAsync(known.client(), method, path, body);
    }
}
