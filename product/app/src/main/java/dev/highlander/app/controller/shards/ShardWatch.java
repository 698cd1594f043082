package dev.highlander.app.controller.shards;

import dev.highlander.console.model.DivisionView;
import dev.highlander.console.model.ShardsView;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Watches ShardConfigs and their shards, and keeps their recent changes. Shard resources name no tenant, so it shows
 * all; but if other namespaces have too many to keep, only those of its own. Reads come from memory. Thread-safe.
 */
public final class ShardWatch implements AutoCloseable {
    private static final String CONFIG = "config";
    /** The limit for other namespaces. Twice as many are cached, to detect that it is exceeded. */
    private static final int MAX_CONFIGS = 500;
    private static final int MAX_SHARDS = 2_000;

    private final Informers informers = new Informers();
    private final Informer<ShardConfig> configs;
    private final Informer<ShardInstance> shards;
    private final ShardEventLog eventLog;
    private final String namespace;

    /** For a controller in the namespace {@code default}. */
    public ShardWatch(KubernetesClient client, InstantSource clock, Runnable changed) {
        this(client, "default", clock, changed);
    }

    /**
     * Starts watching.
     *
     * @param client the cluster's client; the caller closes it
     * @param namespace the controller's namespace
     * @param changed called after each change; must not block
     */
    public ShardWatch(KubernetesClient client, String namespace, InstantSource clock, Runnable changed) {
        this.namespace = namespace;
        this.eventLog = new ShardEventLog(clock);
        this.configs = informers.watch(client, ShardConfig.class).limit(this::isElsewhere, 2 * MAX_CONFIGS)
                .handler(new Changes<ShardConfig>(eventLog::changed, _ -> {}, changed)).start();
        this.shards = informers.watch(client, ShardInstance.class).limit(this::isElsewhere, 2 * MAX_SHARDS)
                .index(CONFIG, shard -> List.of(shard.getMetadata().getNamespace() + "/" + shard.getSpec().config()))
                .handler(new Changes<ShardInstance>(eventLog::changed, eventLog::gone, changed)).start();
    }

    /** The current state. */
    public ShardsView view() {
        if (!informers.synced()) {
            return new ShardsView(
                    "The ShardConfigs can't be read yet. Are their CRDs installed, and may this controller list shardconfigs and shardinstances?",
                    List.of(), List.of());
        }
        boolean complete = configs.list().stream().filter(this::isElsewhere).count() <= MAX_CONFIGS
                && shards.list().stream().filter(this::isElsewhere).count() <= MAX_SHARDS;
        List<DivisionView> divisions = configs.list().stream().filter(config -> complete || !isElsewhere(config))
                .map(config -> DivisionViews.view(
                        new Division(config, shards.byIndex(CONFIG, NamespacedName.of(config).toString()))))
                .sorted(Comparator.comparing(DivisionView::namespace).thenComparing(DivisionView::name)).toList();
        return new ShardsView(complete
                ? ""
                : "Only namespace " + namespace + " is shown, because the others have more than " + MAX_CONFIGS
                        + " ShardConfigs or " + MAX_SHARDS + " shards; `highlander shards get -A` lists them.",
                divisions, eventLog.newestFirst());
    }

    @Override
    public void close() {
        informers.close();
    }

    private boolean isElsewhere(HasMetadata object) {
        return !namespace.equals(object.getMetadata().getNamespace());
    }

    /** Reports changes, but not the objects of the initial list. */
    private record Changes<T>(BiConsumer<T, T> changes, Consumer<T> removals, Runnable told)
            implements
                ResourceEventHandler<T> {
        @Override
        public void onAdd(T added) {
            told.run();
        }

        @Override
        public void onUpdate(T before, T after) {
            changes.accept(before, after);
            told.run();
        }

        @Override
        public void onDelete(T last, boolean finalStateUnknown) {
            removals.accept(last);
            told.run();
        }
    }
}
