package dev.highlander.server.saved;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One seeded history of deployments to servers, each with a real {@link SharedWorkloads} on one API server. */
final class DeploymentHistory implements AutoCloseable {
    private static final List<String> FILES = List.of(WorkloadFile.MAIN, "blog.yaml", "shop.yaml");
    /** In this release every file names its workload alike, so a set with two such files is refused. */
    private static final String CLASH = "clash";
    private static final int STEPS = 80;

    private final Random random;
    private final Path folder;
    private final ManualTime time = new ManualTime();
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer api = ApiServer.over(store, ApiServerOptions.defaults(time));
    private final KubernetesClient client = new LocalClients(this::handle)
            .client(new Exchange.TrustedUser("test", List.of("system:masters")));
    private final List<Server> servers = new ArrayList<>();
    private final List<Copy> copies = new ArrayList<>();
    private volatile Fault fault = Fault.NONE;
    private int refusals;

    private enum Fault {
        NONE, OUTAGE, FAILED_SAVE
    }

    /** A file on its way to a server. An empty release deletes it. */
    private record Copy(Server server, String file, String release) {}

    private final class Server {
        final String name = "server-" + servers.size();
        final Map<String, String> releases = new HashMap<>();
        LoadedConfig files = load(this);
        @Nullable
        SharedWorkloads supply;
        Fault fault = Fault.NONE;
        boolean leads;
        String reported = "";
        /** Its files when it last decided, unless that save failed or was refused. */
        @Nullable
        FileDigests previous;

        FileDigests digests() {
            return FileDigests.of(files.files().all(), true);
        }
    }

    DeploymentHistory(int seed, Path folder) {
        this.random = new Random(seed);
        this.folder = folder;
    }

    void run() throws IOException {
        join();
        join();
        for (int step = 0; step < STEPS; step++) {
            Server server = pick(servers);
            switch (random.nextInt(12)) {
                case 0, 1 -> deploy(server, pick(FILES), "release-" + step);
                // A rollback to one of a few releases, or the file's removal.
                case 2 -> deploy(server, pick(FILES), pick(List.of("a", "b", "")));
                case 3, 4 -> deploy(server, pick(FILES), CLASH);
                case 5, 6, 7 -> deliverCopy();
                case 8 -> server.fault = server.fault == Fault.NONE ? pick(List.of(Fault.values())) : Fault.NONE;
                case 9 -> restart(server);
                case 10 -> elect(server);
                default -> join();
            }
            sync(pick(servers));
        }
        for (Server server : servers) {
            server.fault = Fault.NONE;
            FILES.forEach(file -> server.releases.put(file, "last"));
            server.files = load(server);
            sync(pick(servers));
        }
        elect(servers.getFirst());
        for (int round = 0; round < 3; round++) {
            for (Server server : servers) {
                sync(server);
            }
        }
        assertThat(saved().digests()).isEqualTo(servers.getFirst().digests());
    }

    int refusals() {
        return refusals;
    }

    @Override
    public void close() {
        client.close();
        api.close();
        store.close();
    }

    private void deploy(Server first, String file, String release) throws IOException {
        deliver(new Copy(first, file, release));
        sync(first);
        // Another deployment may overtake the copies, or one may never be made.
        if (!release.equals(CLASH)) {
            servers.forEach(server -> copies.add(new Copy(server, file, release)));
        }
    }

    private void deliverCopy() {
        if (!copies.isEmpty()) {
            deliver(copies.remove(random.nextInt(copies.size())));
        }
    }

    private void deliver(Copy copy) {
        Server server = copy.server();
        if (copy.release().equals(CLASH) && server.releases.containsValue(CLASH)) {
            return; // the server would reject its files before it tries to save them
        }
        server.releases.put(copy.file(), copy.release());
        server.files = load(server);
    }

    private void join() throws IOException {
        if (servers.size() < 4) {
            Server server = new Server();
            servers.add(server);
            client.resource(new NodeBuilder().withNewMetadata().withName(server.name).endMetadata().build()).create();
            deliver(new Copy(server, pick(FILES), "a"));
            sync(server);
        }
    }

    private void restart(Server server) throws IOException {
        server.supply = null;
        server.leads = false;
        sync(server);
    }

    private void elect(Server leader) throws IOException {
        for (Server server : servers) {
            server.leads = server.equals(leader);
        }
        sync(leader);
    }

    private void sync(Server server) throws IOException {
        SavedSet before = saved();
        fault = server.fault;
        SharedWorkloads supply = server.supply;
        boolean reachedStore = true;
        try {
            if (supply == null) {
                supply = new SharedWorkloads(client,
                        new SharedWorkloads.Server(server.name, folder.resolve(server.name), true, ZoneOffset.UTC),
                        server.files, time, time.clock());
                server.supply = supply;
                reachedStore = supply.isKnown();
            } else if (server.leads) {
                supply.accept(server.files);
                reachedStore = supply.beginTerm();
            } else {
                supply.accept(server.files);
                supply.endTerm();
                Optional<String> _ = supply.deploy(Set.of(), false, false);
            }
        } catch (KubernetesClientException _) {
            reachedStore = false;
        }
        fault = Fault.NONE;
        if (server.fault != Fault.OUTAGE) {
            server.reported = server.digests().summary();
        }
        if (reachedStore) {
            assertThat(server.fault).isNotEqualTo(Fault.OUTAGE);
            check(server, before, saved());
        } else {
            assertThat(saved().id()).as("a failed save changes nothing").isEqualTo(before.id());
        }
    }

    private void check(Server server, SavedSet savedBefore, SavedSet savedAfter) {
        FileDigests local = server.digests();
        FileDigests previous = Objects.requireNonNullElse(server.previous, local);
        FileDigests before = savedBefore.digests();
        FileDigests after = savedAfter.digests();
        boolean unanimous = servers.stream().allMatch(other -> other.reported.equals(server.reported));
        Set<String> edited = local.differences(previous);
        edited.retainAll(local.differences(before));
        boolean counts = savedBefore.exists() && Collections.disjoint(edited, previous.differences(before));

        if (!savedBefore.exists()) {
            assertThat(savedAfter.exists()).as("only the leader makes the first save").isEqualTo(server.leads);
            assertThat(after).as("the first save")
                    .isEqualTo(server.leads ? new FileDigests(local.byName(), unanimous) : before);
        } else if (counts && !after.equals(local) && wouldClash(server, edited, savedBefore)) {
            assertThat(after).as("a set with one name twice is refused").isEqualTo(before);
            refusals++;
            return;
        } else if (counts) {
            assertThat(after.differences(local)).as("edits of current files are saved, and together")
                    .noneMatch(edited::contains);
        }
        if (savedBefore.exists() && !unanimous) {
            assertThat(after.differences(before)).as("only edits are saved").isSubsetOf(edited);
            assertThat(counts || after.equals(before)).as("no missed deployment is undone").isTrue();
            assertThat(after.prune()).isEqualTo(before.prune());
        }
        server.previous = local;
    }

    private static boolean wouldClash(Server server, Set<String> edited, SavedSet saved) {
        return edited.stream().anyMatch(file -> CLASH.equals(server.releases.get(file)))
                && saved.files().stream().anyMatch(file -> !edited.contains(file.name())
                        && file.workloads().stream().anyMatch(workload -> workload.key().name().equals(CLASH)));
    }

    private SavedSet saved() throws IOException {
        return new SavedSecret(client, "default").read();
    }

    private void handle(Exchange exchange) throws IOException {
        boolean isSave = exchange.rawPath().contains("/secrets") && !exchange.method().equals("GET");
        if (fault == Fault.OUTAGE || (fault == Fault.FAILED_SAVE && isSave)) {
            // The client would retry a 5xx.
            exchange.respond(HttpURLConnection.HTTP_FORBIDDEN, Map.of(), new byte[0]);
        } else {
            api.handler().handle(exchange);
        }
    }

    /** Writes a server's files, and reads them as {@code up} does. */
    private LoadedConfig load(Server server) {
        Path home = folder.resolve(server.name);
        try {
            Path included = Files.createDirectories(home.resolve("up.d"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            for (String file : FILES) {
                String release = server.releases.getOrDefault(file, "");
                String name = release.equals(CLASH) ? CLASH : "worker-" + FILES.indexOf(file);
                String workloads = release.isEmpty()
                        ? "workloads: {}\n"
                        : "workloads: {processes: [{name: " + name + ", image: " + release + "}]}\n";
                boolean isMain = file.equals(WorkloadFile.MAIN);
                Path written = Files.writeString(isMain ? home.resolve("up.yaml") : included.resolve(file),
                        (isMain ? "include: up.d\n" : "") + workloads);
                Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("rw-------"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ConfigOptions().load(home.resolve("up.yaml"), Map.of());
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
