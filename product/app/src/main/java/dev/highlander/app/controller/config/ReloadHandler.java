package dev.highlander.app.controller.config;

import static java.util.Objects.requireNonNull;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.WorkloadChanges;
import dev.highlander.app.controller.config.ReloadSocket.Request;
import dev.highlander.app.controller.config.ReloadSocket.Response;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.console.model.ConfigurationView;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.controller.EditNotes;
import dev.highlander.workloads.controller.LocalEnvFiles;
import dev.highlander.workloads.controller.Rollout;
import dev.highlander.workloads.controller.RolloutWait;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;

/** Carries out {@code highlander reload}: reads the files, waits until they are in force, and lists what has changed. Thread-safe. */
public final class ReloadHandler implements ReloadSocket.Handler {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final ConfigurationWatch watch;
    private final WorkloadSupply supply;
    private final BooleanSupplier leaderHasSameFiles;
    private final WorkloadController controller;
    private final TimeSource time;
    /** Also the deleted files, whose names are no typing mistakes. */
    private final Set<String> knownFiles = ConcurrentHashMap.newKeySet();
    /** What was in force at the last response, as the watch may apply a change before the request arrives. Guarded by this. */
    private List<Workload> reported;

    public ReloadHandler(ConfigurationWatch watch, WorkloadSupply supply, BooleanSupplier leaderHasSameFiles,
            WorkloadController controller, TimeSource time) {
        this.watch = watch;
        this.supply = supply;
        this.leaderHasSameFiles = leaderHasSameFiles;
        this.controller = controller;
        this.time = time;
        this.reported = supply.current().workloads();
    }

    @Override
    public Response handle(Request request) throws InterruptedException {
        long start = time.nanos();
        rememberFiles();
        Optional<Set<String>> files = Optional.empty();
        boolean force = request.force();
        while (true) {
            Optional<String> obstacle = Optional.of("they keep changing, or up is stopping");
            try {
                if (files.isEmpty()) {
                    files = load(request);
                }
                if (files.isPresent()) {
                    obstacle = supply.deploy(files.get(), force, leaderHasSameFiles.getAsBoolean());
                    obstacle = obstacle.isPresent() ? obstacle : unwrittenCronJob(files.get());
                    force = false; // or it would undo a later deployment
                }
            } catch (UserError e) {
                return Response.failure(ExitCode.USAGE, e.getMessage());
            } catch (KubernetesClientException e) {
                obstacle = Optional.of("the store has not taken them yet: " + ApiErrors.message(e));
            }
            if (obstacle.isEmpty()) {
                Response inForce = success(request);
                Duration left = Duration.ofMillis(request.timeoutMillis()).minus(time.since(start));
                return request.awaitsPrograms() ? awaitPrograms(files.orElseThrow(), left, inForce) : inForce;
            }
            if (time.since(start).toMillis() >= request.timeoutMillis()) {
                return Response.failure(ExitCode.SOFTWARE, "the files are not in force: " + obstacle.get());
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Returns the names of the requested files, or empty to try again. */
    private Optional<Set<String>> load(Request request) {
        synchronized (watch) {
            if (!watch.reload()) {
                return Optional.empty();
            }
            String refused = watch.view().map(ConfigurationView::refused).orElse("there is no config file");
            if (!refused.isEmpty()) {
                throw new UserError("the files are rejected, and the previous ones stay in force: " + refused);
            }
            rememberFiles();
            return Optional.of(request.files().stream().map(file -> nameOf(Path.of(file))).collect(Collectors.toSet()));
        }
    }

    /** A deployment's next step may be {@code run}, which starts what the leader has written. */
    private Optional<String> unwrittenCronJob(Set<String> names) {
        if (!supply.hasCommonSettings()) {
            return Optional.empty();
        }
        return keysIn(names).stream()
                .filter(key -> controller.queries().progress(key).awaitsCronJob())
                .findFirst()
                .map(key -> "no leader has applied " + key + " yet; see `highlander describe " + key.name() + "`");
    }

    /** It waits for the unchanged workers too, so that a pipeline which is run again still fails with a broken release. */
    private Response awaitPrograms(Set<String> names, Duration limit, Response inForce) {
        RolloutWait wait = new RolloutWait();
        for (WorkloadKey key : keysIn(names)) {
            if (key.kind() == WorkloadKind.CRON_JOB) {
                continue;
            }
            Rollout before = controller.queries().progress(key).rollout();
            if (!before.suspended()) {
                wait.add(key.namespace() + "/" + key.name(), "reload", before,
                        () -> controller.queries().progress(key).rollout());
            }
        }
        List<String> out = new ArrayList<>(inForce.out());
        List<String> err = new ArrayList<>(inForce.err());
        return new Response(wait.await(limit, time::nanos, out::add, err::add) ? ExitCode.OK : ExitCode.SOFTWARE, out,
                err);
    }

    /** The workloads of the files with these names; without any, of all files. */
    private List<WorkloadKey> keysIn(Set<String> names) {
        return watch.followed().files().all().stream().filter(file -> names.isEmpty() || names.contains(file.name()))
                .flatMap(file -> file.workloads().stream()).map(Workload::key).toList();
    }

    private void rememberFiles() {
        watch.followed().files().all().forEach(file -> knownFiles.add(file.name()));
        supply.savedFiles().ifPresent(knownFiles::addAll);
    }

    private String nameOf(Path file) {
        Path main = watch.followed().file().orElseThrow().toAbsolutePath();
        Optional<Path> folder = watch.followed().files().include().map(main::resolveSibling);
        String name = String.valueOf(file.getFileName());
        if (main.endsWith(name) && (!file.isAbsolute() || liesIn(file, requireNonNull(main.getParent())))) {
            return WorkloadFile.MAIN;
        }
        if (knownFiles.contains(name) && (!file.isAbsolute() || (folder.isPresent() && liesIn(file, folder.get())))) {
            return name;
        }
        throw new UserError("up has reloaded its files, but `" + file + "` is none of them; expected " + main
                + folder.map(path -> ", or a *.yaml or *.yml file in " + path).orElse(", which has no `include`"));
    }

    private static boolean liesIn(Path file, Path folder) {
        Path parent = requireNonNull(file.getParent());
        try {
            return Files.exists(parent) && Files.isSameFile(parent, folder);
        } catch (IOException e) {
            throw new UserError("cannot read the folder of " + file + ": " + e);
        }
    }

    private synchronized Response success(Request request) {
        WorkloadSet current = supply.current();
        WorkloadChanges changes = WorkloadChanges.between(reported, current.workloads());
        reported = current.workloads();
        List<String> out = new ArrayList<>();
        changes.added().forEach(workload -> out.add("added " + workload.key()));
        changes.changed().forEach(workload -> out.add("changed " + workload.key()));
        changes.removed().forEach(
                workload -> out.add((current.prune() ? "removed " : "unlisted, but not pruned: ") + workload.key()));
        out.addAll(controller.queries().describeEdit(changes.added().stream().map(Workload::key).toList(),
                changes.changed().stream().map(Workload::key).toList()));
        if (current.prune()) {
            out.addAll(EditNotes.ofRenames(changes.removed(), changes.added()));
        }
        out.add((request.files().isEmpty() ? "all files" : String.join(", ", request.files()))
                + " in force; since the last reload: " + changes);

        List<String> err = new ArrayList<>();
        watch.followed().warnings().forEach(warning -> err.add(warning.toString()));
        LocalEnvFiles.problems(current.workloads()).forEach(problem -> err.add("warning: " + problem));
        supply.warnings().forEach(warning -> err.add("warning: " + warning));
        ConsoleEntrance.usersFileProblems(watch.followed().config()).forEach(problem -> err.add("warning: " + problem));
        List<String> settings = watch.settingsForRestart();
        if (!settings.isEmpty()) {
            err.add("warning: these settings take effect after a restart: " + String.join(", ", settings));
        }
        return new Response(ExitCode.OK, out, err);
    }
}
