package dev.highlander.server.saved;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.AcceptedConfig;
import dev.highlander.app.cli.data.WorkloadChanges;
import dev.highlander.app.controller.config.ConfigNamespaces;
import dev.highlander.app.controller.config.WorkloadSet;
import dev.highlander.app.controller.config.WorkloadSupply;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.internal.UnplacedPrograms;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.server.saved.ServerReports.Report;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the saved workloads to a server's controller. After each change of its files, of the set or of a report, and before each term:
 *
 * <ol>
 * <li>It reads the set from the store, and applies it. If the set has no time zone, the leader first adds its own.
 * <li>It publishes its report, and then reads the others'. So of servers that get the same files at once, the last sees that all agree.
 * <li>It writes what the {@link SaveRule} says, on condition that the set is unchanged, and starts over.
 * <li>It records its files as the previous state, unless their save was refused. An outage of the store keeps it from getting here.
 * </ol>
 */
public final class SharedWorkloads implements WorkloadSupply {
    private static final Logger LOG = LoggerFactory.getLogger(SharedWorkloads.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    /** The time that a deployment has to reach this server, before it warns. */
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final int MAX_CONFLICTS = 5;
    private static final int MAX_SAVES = 5;

    private final KubernetesClient client;
    private final Server server;
    private final HighlanderConfig started;
    private final TimeSource time;
    private final InstantSource clock;
    private final Closing closing = new Closing();
    private final AtomicBoolean due = new AtomicBoolean();

    private volatile LoadedConfig accepted;
    private volatile WorkloadSet current;
    private volatile SaveStatus status;
    private volatile ServerReports reports;
    private volatile boolean leads;
    private volatile boolean synced;
    private volatile Optional<String> mismatch = Optional.empty();

    // Guarded by this, as are the fields below.
    private final SavedSecret secret;
    private final PreviousFiles previous;
    private Consumer<WorkloadSet> controller = _ -> {};
    private Runnable stepDown = () -> {};
    private boolean fresh = true;
    /** Why the present files could not be saved. */
    private String saveFailure = "";
    private String observed = "";
    private long matchedAt;
    private List<String> logged = List.of();

    /**
     * This server.
     *
     * @param hasFiles false for a start without {@code --config}, which saves nothing
     */
    public record Server(String name, Path dataDirectory, boolean hasFiles, ZoneId zone) {}

    /** Reads the saved workloads. If the store is unavailable, that is made up for before this server leads. */
    public SharedWorkloads(KubernetesClient client, Server server, LoadedConfig first, TimeSource time,
            InstantSource clock) {
        this.client = client;
        this.server = server;
        this.started = first.config();
        this.time = time;
        this.clock = clock;
        accepted = first;
        secret = new SavedSecret(client, started.tenant());
        previous = new PreviousFiles(server.dataDirectory);
        current = new WorkloadSet(first.files().all().getFirst().workloads(), false, Map.of(), Optional.empty(), false);
        status = new SaveStatus(SavedSet.NONE, "", first, Set.of(), "");
        reports = new ServerReports(List.of(), started.tenant());
        matchedAt = time.nanos();
        boolean _ = trySync();
    }

    @Override
    public WorkloadSet current() {
        return current;
    }

    @Override
    public boolean isKnown() {
        return synced;
    }

    @Override
    public synchronized void connect(Consumer<WorkloadSet> controller, Runnable stepDown) {
        this.controller = controller;
        this.stepDown = stepDown;
        Informers informers = closing.add("informers", new Informers());
        Informer<Secret> secrets = informers.watch(client, Secret.class).inNamespace(SavedSecret.NAMESPACE)
                .withField("metadata.name", secret.name()).start();
        Informer<Node> nodes = informers.watch(client, Node.class).start();
        closing.add("ticks", Periodic.start("saved-workloads", PERIOD, time, () -> tick(secrets.list(), nodes.list())));
    }

    @Override
    public void check(LoadedConfig files) {
        if (!reports.areSeveralServers()) {
            return;
        }
        List<Problem> problems = new ArrayList<>();
        for (WorkloadFile file : files.files().all()) {
            for (WorkloadFile.Entry entry : file.entries()) {
                if (!entry.isLaterCopy() && UnplacedPrograms.isUnplaced(entry.workload())) {
                    WorkloadKey key = entry.workload().key();
                    problems.add(UnplacedPrograms.REFUSAL.toProblem(key.kind(), entry.fields().at(), key.toString()));
                }
            }
        }
        Configuration.rejectRefused("the configuration", List.of(), problems);
    }

    @Override
    public void accept(LoadedConfig files) {
        accepted = files;
        due.set(true);
    }

    @Override
    public boolean beginTerm() {
        leads = true;
        return trySync() && whyNotLead().isEmpty();
    }

    @Override
    public void endTerm() {
        leads = false;
        due.set(true);
    }

    @Override
    public Optional<String> whyNotLead() {
        return status.whyNotLead();
    }

    @Override
    public Optional<String> mismatch() {
        return mismatch;
    }

    @Override
    public List<String> warnings() {
        return Stream.concat(status.warning().stream(), reports.settingsOtherThan(settings()).stream()).toList();
    }

    @Override
    public boolean hasCommonSettings() {
        return reports.settingsOtherThan(settings()).isEmpty();
    }

    @Override
    public Optional<Set<String>> savedFiles() {
        SavedSet saved = status.saved();
        return saved.exists()
                ? Optional.of(saved.files().stream().map(WorkloadFile::name).collect(Collectors.toSet()))
                : Optional.empty();
    }

    @Override
    public synchronized Optional<String> deploy(Set<String> files, boolean force, boolean leaderHasSameFiles) {
        if (!server.hasFiles) {
            throw new UserError(
                    "this up was started without --config, so it has no files to deploy; reload on another server");
        }
        sync(force ? files : Set.of());
        Optional<String> conflict = status.conflict(files);
        if (conflict.isPresent()) {
            return conflict;
        }
        if (status.saved().exists()) {
            return leads || reports.leaderHasApplied(status.saved())
                    ? Optional.empty()
                    : Optional.of("they are saved, but no leader has applied them yet; see `highlander status`");
        }
        return leaderHasSameFiles
                ? Optional.empty()
                : Optional.of(
                        "no server with the same files leads; " + status.warning().orElse("see `highlander status`"));
    }

    @Override
    public void disconnect() {
        closing.close();
    }

    /** The caches only tell when to read the store. */
    private synchronized void tick(List<Secret> secrets, List<Node> nodes) {
        String cached = secrets.stream().map(found -> found.getMetadata().getResourceVersion()).toList()
                + new ServerReports(nodes, started.tenant()).fingerprint();
        if (due.getAndSet(false) || !cached.equals(observed)) {
            sync(Set.of());
            observed = cached;
        }
        Optional<String> conflict = status.conflict(Set.of());
        if (conflict.isEmpty()) {
            matchedAt = time.nanos();
        }
        mismatch = time.since(matchedAt).compareTo(GRACE) >= 0 ? conflict : Optional.empty();
        List<String> warnings = Stream.concat(mismatch.stream(), warnings().stream()).toList();
        warnings.stream().filter(warning -> !logged.contains(warning)).forEach(warning -> LOG.warn("{}", warning));
        logged = warnings;
    }

    private boolean trySync() {
        try {
            sync(Set.of());
            return true;
        } catch (RuntimeException e) {
            LOG.warn("cannot get the saved workloads, and does not lead without them error=\"{}\"", e.toString());
            return false;
        }
    }

    private synchronized void sync(Set<String> forced) {
        observed = ""; // the next tick repeats a failed attempt
        LoadedConfig local = accepted;
        for (int conflicts = 0;; conflicts++) {
            try {
                // Only a step that saves nothing brings the status up to date.
                boolean saved = step(local, forced);
                for (int saves = 1; saved && saves <= MAX_SAVES; saves++) {
                    saved = step(local, Set.of());
                }
                synced = true;
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || conflicts == MAX_CONFLICTS) {
                    throw e;
                }
            }
        }
    }

    /** Returns whether it has saved. */
    private boolean step(LoadedConfig local, Set<String> forced) {
        FileDigests files = FileDigests.of(local.files().all(), local.config().removesUnlisted());
        boolean maySave = server.hasFiles && !AcceptedConfig.isFallback(local);
        SavedSet saved = SavedSet.NONE;
        try {
            saved = secret.read();
            if (leads && saved.exists() && saved.zone().isEmpty()) {
                saveZone(saved);
                saved = secret.read();
            }
        } catch (IOException e) {
            status = new SaveStatus(saved, String.valueOf(e.getMessage()), local, Set.of(), "");
            if (forced.isEmpty()) {
                if (leads) {
                    stepDown.run();
                }
                return false;
            }
        }
        FileDigests savedFiles = saved.digests();
        Set<String> differing = files.differences(savedFiles);
        ServerReports earlier = readReports();
        if (saved.exists()) {
            apply(saved.workloads().withSeveralServers(earlier.areSeveralServers()));
        }
        earlier.publish(client, server.name, new Report(saved.id(), maySave ? files.summary() : withoutFiles(),
                differing.isEmpty(), leads, settings()));
        reports = readReports();

        FileDigests before = previous.get();
        if (before == null || !files.differences(before).isEmpty()) {
            fresh = true;
            saveFailure = "";
        }
        SaveRule rule = new SaveRule(saved.exists() ? savedFiles : null, files, before, fresh, leads,
                reports.peersOf(server.name, saved));
        if (maySave && carryOut(rule, forced, saved, local)) {
            return true;
        }
        boolean runsOwnFiles = !saved.exists();
        if (runsOwnFiles) {
            apply(WorkloadSet.of(local.config()).withSeveralServers(reports.areSeveralServers()));
        }
        status = new SaveStatus(saved, "", local, runsOwnFiles || !maySave ? Set.of() : differing,
                saveFailure);
        mismatch = differing.isEmpty() ? Optional.empty() : mismatch;
        return false;
    }

    /** Keeps the save's id, because no file changes, and so the servers' reports stay valid. */
    private void saveZone(SavedSet saved) {
        try {
            secret.replace(saved.with(server.zone));
        } catch (IOException e) {
            LOG.warn("cannot save the time zone of the schedules error=\"{}\"", e.getMessage());
        }
    }

    /** A server that has had files may be the only current one, so the others must not win without it. */
    private String withoutFiles() {
        return server.hasFiles || previous.get() != null ? Report.UNKNOWN_FILES : Report.NO_FILES;
    }

    private boolean carryOut(SaveRule rule, Set<String> forced, SavedSet saved, LoadedConfig local) {
        Optional<SaveRule.Save> decision = rule.decide(forced);
        boolean written = decision.isPresent() && save(decision.get(), saved, local);
        // After a refusal this server has missed no deployment, so its corrected files must count as an edit.
        if (written || decision.isEmpty()) {
            previous.set(rule.local());
            fresh = fresh && rule.awaitsReports();
        }
        return written;
    }

    /** Whether every server knows fields of version 0.{@code minor}.0. If not, that is the save's failure. */
    private boolean isReadableByAll(Set<String> fields, int minor) {
        List<String> older = reports.olderThan(minor, server.name);
        if (fields.isEmpty() || older.isEmpty()) {
            return true;
        }
        saveFailure = "`" + String.join("`, `", fields) + "` needs version 0." + minor
                + ".0 on every server; first upgrade or remove " + String.join(", ", older);
        return false;
    }

    private boolean save(SaveRule.Save save, SavedSet saved, LoadedConfig local) {
        SavedSet next = saved.after(save, local.files().all(), UUID.randomUUID().toString(), clock.instant());
        WorkloadChanges changes = WorkloadChanges.between(saved.workloads().workloads(), next.workloads().workloads());
        if (!local.config().workloadsComplete() && !changes.removed().isEmpty()) {
            saveFailure = local.truncation().orElseThrow().problem().toString();
            return false;
        }
        List<WorkloadFile> files = next.files().stream().filter(file -> save.files().contains(file.name())).toList();
        if (!isReadableByAll(NewFields.in(files), NewFields.MINOR_VERSION)) {
            return false;
        }
        try {
            secret.replace(saved.exists() ? next : next.with(server.zone));
        } catch (IOException e) {
            saveFailure = String.valueOf(e.getMessage());
            return false;
        }
        saveFailure = "";
        LOG.info("event=workloads-saved files={} prune={} changes=\"{}\"", save.files(), save.prune(), changes);
        return true;
    }

    private void apply(WorkloadSet next) {
        new ConfigNamespaces(client, started.namespace()).create(next.workloads());
        if (!next.equals(current)) {
            controller.accept(next);
            current = next;
        }
    }

    private ServerReports readReports() {
        return new ServerReports(client.nodes().list().getItems(), started.tenant());
    }

    /** With the zone in which this server would read the schedules, which is its own only until one is saved. */
    private String settings() {
        ZoneId zone = current.zone().orElse(server.zone).normalized();
        return "cluster.name " + started.cluster().name() + ", guard.default " + started.guard().byDefault()
                + " and time zone "
                + (zone.equals(ZoneOffset.UTC) ? "UTC" : zone);
    }
}
