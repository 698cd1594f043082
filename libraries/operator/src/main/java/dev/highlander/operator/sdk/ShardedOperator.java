package dev.highlander.operator.sdk;

import dev.highlander.operator.Replica;
import dev.highlander.operator.ShardAssignment;
import dev.highlander.operator.Shards;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.config.ConfigurationService;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.informer.InformerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.source.filter.OnAddFilter;
import io.javaoperatorsdk.operator.processing.event.source.filter.OnUpdateFilter;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Operator} of which all replicas act, each primary resource with exactly one of them. Instead of {@code new Operator()}:
 *
 * <pre>{@code
 * Operator operator = new ShardedOperator("sites");
 * operator.register(new SiteReconciler());
 * operator.start();
 * }</pre>
 *
 * <p>Reconcilers, cleaners, workflows and event sources stay as they are. Without leader election: there is no leader. A replica joins when its caches are filled,
 * and lets others take over before it stops, so stop it: {@link #installShutdownHook}.
 */
public final class ShardedOperator extends Operator {
    private final SdkApi sdk;
    private final Shards shards;

    /**
     * This process as a replica, as {@link Replica#of(String)} describes it.
     *
     * @param config name of the ShardConfig by which the replicas find each other
     */
    public ShardedOperator(String config) {
        this(Replica.of(config), ignored -> {});
    }

    /**
     * A replica with further settings.
     *
     * @param settings as for {@link Operator#Operator(Consumer)}, but for the client: that comes from the replica's connection
     * @throws IllegalStateException if the SDK's version is not compatible
     */
    public ShardedOperator(Replica replica, Consumer<ConfigurationServiceOverrider> settings) {
        this(SdkApi.find(), new Shards(replica), settings);
    }

    private ShardedOperator(SdkApi sdk, Shards shards, Consumer<ConfigurationServiceOverrider> settings) {
        super(configuration(sdk, shards, settings));
        this.sdk = sdk;
        this.shards = shards;
    }

    private static ConfigurationService configuration(SdkApi sdk, Shards shards,
            Consumer<ConfigurationServiceOverrider> settings) {
        try {
            Consumer<ConfigurationServiceOverrider> connected = ours -> ours.withKubernetesClient(shards.client())
                    .withCloseClientOnStop(false);
            ConfigurationService theirs = ConfigurationService
                    .newOverriddenConfigurationService(settings.andThen(connected));
            if (theirs.getLeaderElectionConfiguration().isPresent()) {
                throw new IllegalArgumentException(
                        "a leader election is configured; expected none, for all replicas of a sharded operator act");
            }
            // What a second layer does not name it takes from the first, but for the client and the cloner.
            return ConfigurationService.newOverriddenConfigurationService(theirs,
                    connected.andThen(ours -> ours.withResourceCloner(theirs.getResourceCloner())
                            .withMetrics(OwnedWork.around(theirs.getMetrics(), sdk, shards.assignment()))));
        } catch (RuntimeException e) {
            shards.close();
            throw e;
        }
    }

    @Override
    public <P extends HasMetadata> RegisteredController<P> register(Reconciler<P> reconciler,
            ControllerConfiguration<P> configuration) {
        ShardAssignment assignment = shards.assignment();
        InformerConfiguration<P> informer = configuration.getInformerConfig();
        OnAddFilter<? super P> add = informer.getOnAddFilter();
        OnUpdateFilter<? super P> update = informer.getOnUpdateFilter();
        AtomicReference<@Nullable PrimaryKeys<P>> keys = new AtomicReference<>();
        // Not deletions: they clear what is remembered of an object that was this replica's once.
        ControllerConfiguration<P> ours = ControllerConfigurationOverrider.override(configuration)
                .withOnAddFilter(object -> assignment.isMine(object) && (add == null || add.accept(object)))
                .withOnUpdateFilter((object, before) -> {
                    boolean mine = assignment.isMine(object);
                    if (mine && !assignment.isMine(before)) {
                        // Its key has changed. A label raises no generation, so the SDK's own filter would drop the update.
                        Objects.requireNonNull(keys.get()).offer(object);
                    }
                    return mine && (update == null || update.accept(object, before));
                })
                .build();
        RegisteredController<P> registered = super.register(reconciler, ours);
        PrimaryKeys<P> primaries = new PrimaryKeys<>((Controller<P>) registered, informer, sdk);
        keys.set(primaries);
        assignment.follow(primaries);
        return registered;
    }

    @Override
    public synchronized void start() {
        super.start();
        try {
            shards.join(getConfigurationService().concurrentReconciliationThreads());
        } catch (RuntimeException e) {
            // Its threads would go on for ever, with nothing to do.
            stop();
            throw e;
        }
    }

    @Override
    public void stop() {
        shards.leave();
        super.stop();
        shards.close();
    }
}
