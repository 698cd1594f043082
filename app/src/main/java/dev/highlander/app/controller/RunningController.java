package dev.highlander.app.controller;

import dev.highlander.app.UserError;
import dev.highlander.app.console.ConsoleEntrance;
import dev.highlander.app.console.ControllerOrders;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.app.lifecycle.Hangup;
import dev.highlander.app.shards.picture.ShardWatch;
import dev.highlander.reconcile.Events;
import dev.highlander.workloads.KubernetesFence;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import dev.highlander.console.Console;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.EventView;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.StorageType;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A singleton controller with its console and the cluster's events, running. */
public final class RunningController implements AutoCloseable {
    private final Closing closing;
    private final KubernetesClient client;
    private final SingletonController controller;
    private final ControllerView view;
    private final Console console;
    private final String consoleUrl;

    private RunningController(Closing closing, KubernetesClient client, SingletonController controller,
            ControllerView view, Console console, String consoleUrl) {
        this.closing = closing;
        this.client = client;
        this.controller = controller;
        this.view = view;
        this.console = console;
        this.consoleUrl = consoleUrl;
    }

    /**
     * Where a controller works.
     *
     * @param client reaches the cluster; stays the caller's
     * @param alone whether it is the only tenant's in the cluster
     * @param store where its ownership is kept; stays the caller's
     * @param trouble what is wrong with the cluster, if that is known; answers from memory
     */
    public record Place(KubernetesClient client, boolean alone, OwnershipStore store,
            Supplier<Optional<String>> trouble) {}

    /**
     * Starts it. What was started is closed again if something cannot be.
     *
     * @param events told of the cluster's events from now on; must not block
     * @param leadership told of changes of leadership, a line each; must not block
     * @throws UserError if the console's port is taken, or a file can't be used by which it lets people in
     */
    public static RunningController start(Place place, HighlanderConfig config, TimeSource time, InstantSource clock,
            Consumer<EventView> events, Consumer<String> leadership) {
        Closing closing = new Closing();
        try {
            return start(closing, place, config, time, clock, events, leadership);
        } catch (RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private static RunningController start(Closing closing, Place place, HighlanderConfig config, TimeSource time,
            InstantSource clock, Consumer<EventView> events, Consumer<String> leadership) {
        HighlanderMetrics metrics = new HighlanderMetrics(place.store().type() == StorageType.REDIS);
        // The console comes after what tells it of changes; until then there is nobody to tell.
        AtomicReference<Runnable> changed = new AtomicReference<>(() -> {});
        SingletonController controller = closing.add("controller", SingletonController.start(config,
                place.alone() || config.allNamespaces(), place.client(), place.store(), time, clock, metrics, leadership, () -> changed.get().run()));
        RecentEvents recent = closing.add("events", new RecentEvents(place.client(), clock,
                place.alone() ? RecentEvents.Scope.ALL : RecentEvents.Scope.of(controller.workloads()), event -> {
                    events.accept(event);
                    changed.get().run();
                }));
        ShardWatch shards = closing.add("shards",
                new ShardWatch(place.client(), clock, () -> changed.get().run()));
        ControllerView view = new ControllerView(config, controller, recent, shards, place.trouble(), clock);
        Console console = closing.add("console",
                console(config, view, new ControllerOrders(controller.workloads()), metrics, clock));
        changed.set(console::changed);
        return new RunningController(closing, place.client(), controller, view, console,
                ConsoleEntrance.url(config.console(), console.port()));
    }

    private static Console console(HighlanderConfig config, ControllerView view, ControllerOrders orders,
            HighlanderMetrics metrics, InstantSource clock) {
        try {
            return Console.start(ConsoleEntrance.settings(config, clock), view, view, orders, metrics, clock);
        } catch (IOException e) {
            throw new UserError(e.getMessage() + "; choose another port with --port"
                    + (config.metrics().port().isPresent() ? ", or with HIGHLANDER_METRICS_PORT" : ""));
        }
    }

    /**
     * Follows the file from which its configuration is, if there is one, until this is closed; also when the process gets SIGHUP.
     *
     * @param again reads it again; throws {@link UserError} if it can't be used
     * @param said told what has come of a changed file, a line each; must not block
     */
    public void follow(LoadedConfig loaded, Supplier<LoadedConfig> again, TimeSource time, InstantSource clock,
            Consumer<String> said) {
        loaded.file().ifPresent(file -> {
            Events events = closing.add("configuration-events",
                    new Events(client, "k8-highlander", null, clock, time));
            ConfigurationWatch watch = closing.add("configuration", ConfigurationWatch.start(loaded.config(), file,
                    again, time, clock, controller.workloads()::configure, said.andThen(line -> {
                        record(events, loaded.config(), line);
                        console.changed();
                    })));
            view.configuration(() -> Optional.of(watch.view()));
            Hangup.reloads(watch::reload);
        });
    }

    /** In the cluster the tenant's fence stands for it: a file has no events. */
    private void record(Events events, HighlanderConfig config, String line) {
        ObjectReference fence = new ObjectReferenceBuilder().withApiVersion("v1").withKind("ConfigMap")
                .withNamespace(config.namespace()).withName(KubernetesFence.name(config.tenant())).build();
        boolean refused = view.configuration().map(shown -> !shown.refused().isEmpty()).orElse(false);
        events.record(fence, refused ? Events.Type.WARNING : Events.Type.NORMAL,
                refused ? "ConfigurationRefused" : "ConfigurationFollowed", config.id() + ": " + line);
    }

    /** Where its console is, with a slash at the end. */
    public String consoleUrl() {
        return consoleUrl;
    }

    /** What keeps this controller from doing what it should, if anything does. */
    public Optional<String> trouble() {
        return Optional.of(view.controller().lastError()).filter(text -> !text.isEmpty());
    }

    /**
     * Waits a while until it is known who leads.
     *
     * @return the leader's id; empty if nobody is known to lead after that time
     */
    public Optional<String> awaitLeader(Duration longest) throws InterruptedException {
        return controller.awaitLeader(longest);
    }

    /** Hands leadership over, if this controller has it, and stops; what runs in the cluster goes on running. Idempotent. */
    @Override
    public void close() {
        closing.close();
    }
}
