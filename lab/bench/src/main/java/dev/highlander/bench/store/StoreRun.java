package dev.highlander.bench.store;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.server.StoreServer;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.bench.raft.EtcdServers;
import dev.highlander.bench.raft.EtcdWriters;
import dev.highlander.bench.raft.RaftReport.Missing;
import dev.highlander.bench.raft.node.WriteLoad;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.ownership.postgres.PostgresUrl;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the store benchmark on the journal, PostgreSQL, PostgreSQL with Redis, and etcd, one after another. */
public final class StoreRun {
    private static final String ETCD = "dev.highlander.bench.peers.EtcdStoreLoad";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** A separate schema, so that an existing database's other contents are not affected. */
    private static final String SCHEMA = "highlander_bench";

    private final StoreBenchOptions options;
    private final @Nullable StoreAddress database;
    private final @Nullable StoreAddress redis;
    private final @Nullable Path peers;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final Machine machine;
    private final Instant began;
    private final long start;
    private final List<StoreRow> rows = new CopyOnWriteArrayList<>();
    private final List<Missing> missing = new CopyOnWriteArrayList<>();

    /**
     * Prepares a run.
     *
     * @param database an existing PostgreSQL; null to start a temporary one
     * @param redis an existing Redis; null to start a temporary one
     * @param peers the directory with etcd's client library; may be null
     * @param folder the log directory
     * @param clock provides the report's start time
     * @param progress receives progress messages
     */
    public StoreRun(StoreBenchOptions options, @Nullable StoreAddress database, @Nullable StoreAddress redis,
            @Nullable Path peers, Path folder, TimeSource time, InstantSource clock, Consumer<String> progress) {
        this.options = options;
        this.database = database;
        this.redis = redis;
        this.peers = peers;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
        this.machine = Machine.look();
        this.began = clock.instant();
        this.start = time.nanos();
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Runs the benchmark. If a store fails, the others are still measured. Call it only once. */
    public StoreReport run() throws InterruptedException {
        guarded("journal", this::journal);
        guarded("postgres", () -> postgres(false));
        guarded("postgres and redis", () -> postgres(true));
        guarded("etcd", this::etcd);
        return report();
    }

    /** The results so far. Thread-safe. */
    public StoreReport report() {
        return new StoreReport(began, time.since(start), machine, options, rows, missing);
    }

    private void guarded(String what, Work work) throws InterruptedException {
        progress.accept(what);
        try {
            work.run();
        } catch (InterruptedException e) {
            throw e;
        } catch (NotAvailableException e) {
            missing.add(new Missing(what, e.getMessage(), false));
        } catch (Exception e) {
            missing.add(new Missing(what, String.valueOf(e.getMessage()), true));
        }
    }

    private void measure(String name, StoreTarget target) throws Exception {
        new StoreExercise(target, options, time, (what, clients, figures) -> found(name, what, clients, figures)).run();
    }

    private void found(String name, String what, int clients, WriteLoad.Figures figures) {
        rows.add(new StoreRow(name, what, clients, figures));
        progress.accept(
                String.format(Locale.ROOT, "%s: %s with %d clients: %,.0f/s, p50 %.2f ms", name, what, clients,
                        figures.perSecond(),
                        figures.p50() / 1e6));
    }

    private void journal() throws Exception {
        try (TemporaryFolder data = TemporaryFolder.make("highlander-bench-journal-");
                Store store = JournalStore.open(data.path(), StoreOptions.defaults())) {
            measure("journal", new HighlanderStore(store, store));
        }
    }

    private void postgres(boolean streams) throws Exception {
        try (StoreServer server = StoreKind.POSTGRES.at(database).start(time);
                @Nullable
                StoreServer events = streams ? StoreKind.REDIS.at(redis).start(time) : null) {
            PostgresUrl url = PostgresUrl.parse(server.address().text());
            PostgresStoreConfig.Builder builder = PostgresStoreConfig.builder(url.jdbcUrl())
                    .properties(url.properties()).schema(SCHEMA);
            if (events != null) {
                builder.events(events.address().text());
            }
            PostgresStoreConfig config = builder.build();
            try (Store writer = PostgresStore.open(config, StoreOptions.defaults());
                    Store watcher = PostgresStore.open(config, StoreOptions.defaults())) {
                measure(server.name() + (events == null ? "" : " + " + events.name()),
                        new HighlanderStore(writer, watcher));
            }
        }
    }

    /**
     * Measures a single etcd server, to match the single PostgreSQL server. The clients run in a child process, because
     * jetcd is not on this class path.
     */
    private void etcd() throws ElectionException, NotAvailableException, IOException, InterruptedException {
        String classPath = EtcdWriters.classPath(peers);
        try (EtcdServers servers = EtcdServers.start(1, Path.of(System.getProperty("java.io.tmpdir")), folder, time)) {
            List<String> arguments = Stream.concat(
                    Stream.of(Long.toString(options.length().toNanos()), Integer.toString(options.valueBytes()),
                            options.clients().stream().map(String::valueOf).collect(Collectors.joining(","))),
                    servers.endpoints().stream()).toList();
            Duration longest = options.length().multipliedBy(4L * options.clients().size() + 2).plus(TIMEOUT);
            try (Child child = Child.start("etcd-clients", Child.jvm(List.of(), classPath, ETCD, arguments),
                    folder.resolve("etcd-clients.log"), line -> read(servers.name(), line))) {
                if (!child.awaitEnd(longest)) {
                    throw new ElectionException(
                            child + " does not end within " + longest.toSeconds() + " s" + child.lastWords(), null);
                }
                child.awaitSilence();
                if (rows.stream().noneMatch(row -> row.store().equals(servers.name()) && row.what().equals("watch"))) {
                    throw new ElectionException(child + " has not measured everything" + child.lastWords(), null);
                }
            }
        }
    }

    private void read(String name, String line) {
        List<String> words = Arrays.asList(line.split(" ", -1));
        if (words.getFirst().equals("figures")) {
            found(name, words.get(1), Integer.parseInt(words.get(2)),
                    WriteLoad.Figures.parse(words.subList(3, words.size())));
        }
    }
}
