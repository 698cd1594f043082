package dev.highlander.app.controller.config;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.ConfigDigest;
import dev.highlander.app.cli.data.WorkloadChanges;
import dev.highlander.console.model.ConfigurationView;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.workloads.controller.LocalEnvFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the configuration file while a controller runs, and applies added, changed and removed workloads.
 *
 * <p>The file's content is compared once a second with what was last read. That works on every file system, through the
 * links of a mounted ConfigMap, and whatever size and timestamp say. New content is used once it has been the same for
 * a second, so that none is used half written. A file with an error is refused as a whole, and so is one that looks
 * truncated and would remove a workload; the last good one stays in force. Settings other than workloads and
 * notifications apply from the next start.
 *
 * <p>Included files are accepted or refused together with it. A change that removes one of their workloads waits for {@link #reload}, because that
 * workload may be on its way to another file. Thread-safe.
 */
public final class ConfigurationWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final HighlanderConfig started;
    private final Source source;
    private final InstantSource clock;
    private final Consumer<LoadedConfig> apply;
    private final Consumer<String> announce;
    private volatile LoadedConfig followed;
    private volatile Optional<ConfigurationView> view;
    private volatile Optional<String> pendingRemoval = Optional.empty();
    // Guarded by this, as are the fields below. The digest of the content last read, whether it was valid or not.
    private String read;
    private String polled;
    private final ConfigDigest digests = new ConfigDigest();
    private @Nullable Periodic polling;
    private boolean closed;

    /**
     * Where the configuration comes from.
     *
     * @param locate finds a file that has appeared; asked only while none is followed
     * @param load reads the configuration again; throws {@link UserError} if it can't be used
     */
    public record Source(Supplier<Optional<Path>> locate, Supplier<LoadedConfig> load) {}

    private ConfigurationWatch(LoadedConfig first, Source source, InstantSource clock, Consumer<LoadedConfig> apply,
            Consumer<String> announce) {
        this.started = first.config();
        this.followed = first;
        this.source = source;
        this.clock = clock;
        this.apply = apply;
        this.announce = announce;
        this.view = first.file().map(file -> new ConfigurationView(file.toString(), clock.instant(), ""));
        this.read = ConfigDigest.of(first);
        this.polled = read;
    }

    /**
     * Starts watching a file, or waiting for one to appear.
     *
     * @param first the configuration at start-up
     * @param apply receives each accepted configuration
     * @param announce receives a line with the result of each reload
     */
    public static ConfigurationWatch start(LoadedConfig first, Source source, TimeSource time, InstantSource clock,
            Consumer<LoadedConfig> apply, Consumer<String> announce) {
        ConfigurationWatch watch = new ConfigurationWatch(first, source, clock, apply, announce);
        synchronized (watch) {
            watch.polling = Periodic.start("configuration", PERIOD, time, watch::poll);
        }
        return watch;
    }

    /** Which file is followed, and what is wrong with a newer one; empty while there is no file. */
    public Optional<ConfigurationView> view() {
        return view;
    }

    /** The configuration that was accepted last. */
    public LoadedConfig followed() {
        return followed;
    }

    /** Says which removal waits for a reload, if one does. */
    public Optional<String> pendingRemoval() {
        return pendingRemoval;
    }

    /** Reads the files at once, changed or not. Returns false if they changed meanwhile; otherwise {@link #view} has the result. */
    public synchronized boolean reload() {
        polled = digest();
        return load(true);
    }

    /** The changed settings that a reload does not apply. */
    List<String> settingsForRestart() {
        return FixedSettings.changed(started, followed.config());
    }

    /** Refuses an invalid file without waiting for a poll, for a controller that has started from the last accepted one. */
    public synchronized void refuseIfInvalid() {
        String present = digest();
        if (followed.file().isPresent() && !present.equals(read)) {
            try {
                var _ = WorkloadChanges.checked(followed, source.load.get());
            } catch (UserError e) {
                read = present;
                refuse(followed.file().get(), e.getMessage());
            }
        }
    }

    private synchronized void poll() {
        String before = polled;
        polled = digest();
        if (polled.equals(before) && !polled.equals(read)) {
            boolean _ = load(false);
        }
    }

    private Optional<Path> file() {
        return followed.file().or(source.locate);
    }

    private String digest() {
        return file().map(digests::read).orElse("");
    }

    /** Loads the content that was polled last. If the file changes meanwhile, it returns false, and a later poll loads that. */
    private boolean load(boolean requested) {
        if (closed) {
            return false;
        }
        Optional<Path> file = file();
        if (file.isEmpty()) {
            read = polled;
            view = Optional.empty();
            return true;
        }
        try {
            LoadedConfig loaded = source.load.get();
            if (!loaded.file().equals(file)) {
                throw new UserError(
                        file.get() + ": is no longer the file that a start would find; restore it, or restart");
            }
            if (ConfigDigest.of(loaded).equals(polled)) {
                follow(file.get(), loaded, requested);
                read = polled;
                return true;
            }
        } catch (UserError e) {
            if (digest().equals(polled)) {
                read = polled;
                refuse(file.get(), e.getMessage());
                return true;
            }
        }
        return false;
    }

    private void follow(Path file, LoadedConfig loaded, boolean requested) {
        HighlanderConfig next = loaded.config();
        Configuration.rejectRefused("the configuration", next.workloads(), loaded.warnings());
        WorkloadChanges changes = WorkloadChanges.checked(followed, loaded);
        List<String> envFiles = LocalEnvFiles
                .problems(Stream.concat(changes.added().stream(), changes.changed().stream()).toList());
        if (!envFiles.isEmpty()) {
            throw new UserError(String.join("\n", envFiles) + "; then run `highlander reload`");
        }
        requireSame(file, "namespace", next.namespace(), started.namespace());
        if (followed.file().isEmpty()) {
            // If the new file is another tenant's, two controllers would run its workloads.
            requireSame(file, "tenant", next.tenant(), started.tenant());
        }
        List<Workload> removed = changes.removedFromIncluded(followed);
        if (!requested && !removed.isEmpty()) {
            postpone(removed);
            return;
        }
        apply.accept(loaded);
        pendingRemoval = Optional.empty();
        followed = loaded;
        view = Optional.of(new ConfigurationView(file.toString(), clock.instant(), ""));
        loaded.warnings().forEach(warning -> LOG.warn("{}", warning));
        LOG.info("event=configuration-read file=\"{}\" workloads={} changes=\"{}\"", file, next.workloads().size(),
                changes);
        announce.accept("reloaded the configuration: " + changes
                + (settingsForRestart().isEmpty()
                        ? ""
                        : "; other changed settings take effect after a restart"));
    }

    private void postpone(List<Workload> removed) {
        Workload first = removed.getFirst();
        String warning = "the changed files remove " + first.key() + " (" + first.origin().describe() + ")"
                + (removed.size() > 1 ? " and " + (removed.size() - 1) + " more" : "")
                + ", so they wait for `highlander reload` or SIGHUP";
        pendingRemoval = Optional.of(warning);
        view = view.map(shown -> new ConfigurationView(shown.file(), shown.loadedAt(), ""));
        LOG.warn("event=configuration-postponed reason=\"{}\"", warning);
    }

    private static void requireSame(Path file, String key, String found, String expected) {
        if (!found.equals(expected)) {
            throw new UserError(file + ": " + key + ": found `" + found + "`, expected `" + expected
                    + "` as before: it can't change while the controller runs");
        }
    }

    private void refuse(Path file, String why) {
        pendingRemoval = Optional.empty();
        LOG.warn("event=configuration-refused file=\"{}\" problems=\"{}\"", file, why);
        view = Optional.of(new ConfigurationView(file.toString(),
                view.map(ConfigurationView::loadedAt).orElseGet(clock::instant), why));
        announce.accept("the changed configuration is invalid; keeping the previous one: " + why);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (polling != null) {
            polling.close();
        }
    }
}
