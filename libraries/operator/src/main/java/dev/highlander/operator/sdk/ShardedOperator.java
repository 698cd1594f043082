package dev.highlander.operator.sdk;

import dev.highlander.operator.Replica;
import dev.highlander.operator.Shards;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.config.ConfigurationService;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.processing.Controller;
import java.util.function.Consumer;

/**
 * An {@link Operator} whose replicas are all active, with each primary resource assigned to exactly one of them. Use it
 * instead of {@code new Operator()}:
 * <pre>{@code
 * Operator operator = new ShardedOperator("sites");
 * operator.register(new SiteReconciler());
 * operator.start();
 * }</pre>
 * <p>Reconcilers, cleaners, workflows and event sources need no changes. Do not configure leader election. A replica
 * joins once its caches have synced, and hands its resources over when it is stopped, so call
 * {@link #installShutdownHook}.
 */
public final class ShardedOperator extends Operator {
    private final SdkApi sdk;
    private final Shards shards;

    /**
     * Creates an operator with the default settings of {@link Replica#of(String)}.
     *
     * @param config the name of the ShardConfig that the replicas share
     */
    public ShardedOperator(String config) {
        this(Replica.of(config), ignored -> {});
    }

    /**
     * Creates a replica with custom settings.
     *
     * @param settings as for {@link Operator#Operator(Consumer)}, except that the client comes from the replica's
     *     connection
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
            // One layer of overrides: a second would not take the executors from the first.
            return ConfigurationService.newOverriddenConfigurationService(overrider -> {
                settings.accept(overrider);
                ConfigurationService theirs = overrider.withKubernetesClient(shards.client())
                        .withCloseClientOnStop(false).build();
                if (theirs.getLeaderElectionConfiguration().isPresent()) {
                    throw new IllegalArgumentException(
                            "a leader election is configured; expected none, because all replicas of a sharded operator are active");
                }
                overrider.withMetrics(OwnedWork.around(theirs.getMetrics(), sdk, shards.assignment()));
            });
        } catch (RuntimeException e) {
            shards.close();
            throw e;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the metrics are a proxy that forwards equals
    public <P extends HasMetadata> RegisteredController<P> register(Reconciler<P> reconciler,
            ControllerConfiguration<P> configuration) {
        if (configuration.getConfigurationService().getMetrics() != getConfigurationService().getMetrics()) {
            throw new IllegalArgumentException("controller " + configuration.getName()
                    + " is configured by another ConfigurationService, and would run without permits; "
                    + "expected a configuration from this operator's getConfigurationService()");
        }
        RegisteredController<P> registered = super.register(reconciler, configuration);
        PrimaryKeys.install((Controller<P>) registered, shards.assignment(), sdk);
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
