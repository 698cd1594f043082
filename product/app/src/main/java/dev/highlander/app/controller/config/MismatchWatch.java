package dev.highlander.app.controller.config;

import dev.highlander.app.cli.Periodic;
import dev.highlander.app.controller.config.PeerConfigurations.Decision;
import dev.highlander.app.controller.config.PeerConfigurations.Entry;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports when controllers of one tenant in this cluster are configured with different workloads, which would change at each failover.
 *
 * <p>The entries of {@link PeerConfigurations} are annotations of the tenant's interventions ConfigMap, which every controller may already
 * watch and update. Thread-safe.
 */
public final class MismatchWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MismatchWatch.class);
    private static final String PREFIX = "config.highlander.plexobject.io/";
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration GRACE = Duration.ofSeconds(10);
    /** Each kubelet refreshes a mounted ConfigMap in its own time, up to a minute and a half apart. */
    private static final Duration MOUNTED_GRACE = Duration.ofMinutes(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final int CONFLICT = 409;

    private final KubernetesClient client;
    private final HighlanderConfig config;
    private final String name;
    private final String key = PREFIX + UUID.randomUUID();
    private final Supplier<LoadedConfig> followed;
    private final BooleanSupplier saved;
    private final TimeSource time;
    private final Consumer<Optional<String>> changed;
    private final Informers informers = new Informers();
    private final Informer<ConfigMap> informer;
    private final Periodic ticks;
    // Guarded by this.
    private final PeerConfigurations peers;
    private boolean closed;
    private Optional<String> mismatch = Optional.empty();

    /**
     * Starts watching.
     *
     * @param followed the configuration in force
     * @param saved whether leaders run saved workloads instead of their files
     * @param changed called when a mismatch begins, changes or ends; must not block
     */
    public MismatchWatch(KubernetesClient client, Supplier<LoadedConfig> followed, BooleanSupplier saved,
            TimeSource time,
            Consumer<Optional<String>> changed) {
        this.client = client;
        this.config = followed.get().config();
        this.name = "highlander-interventions-" + KubernetesFence.suffix(config.tenant());
        this.followed = followed;
        this.saved = saved;
        this.time = time;
        this.changed = changed;
        this.peers = new PeerConfigurations(key, config.id());
        this.informer = informers.watch(client, ConfigMap.class).inNamespace(config.namespace())
                .withField("metadata.name", name).start();
        this.ticks = Periodic.start("configuration-mismatch", PERIOD, time, this::tick);
    }

    /** The ids of the controllers that have an entry. */
    public List<String> registered() {
        return entries(informer.get(config.namespace() + "/" + name)).values().stream().map(Entry::id).toList();
    }

    /** Whether the controller with this id has published the same workloads as this one has. */
    public boolean agreesWith(String id) {
        return entries(informer.get(config.namespace() + "/" + name)).values().stream()
                .anyMatch(entry -> entry.id().equals(id) && entry.digest().equals(followed.get().workloadsDigest()));
    }

    private synchronized void tick() {
        if (closed || !informers.synced()) {
            return;
        }
        LoadedConfig own = followed.get();
        ConfigMap seen = informer.get(config.namespace() + "/" + name);
        Decision decision = peers.observe(entries(seen), own.workloadsDigest(), grace(own), time.nanos());
        Optional<String> found = decision.differing().isEmpty()
                ? Optional.empty()
                : Optional.of("controllers of tenant " + config.tenant() + " have different configuration files: "
                        + describe(config.id(), own.workloadsDigest()) + ", "
                        + decision.differing().stream().map(peer -> describe(peer.id(), peer.digest()))
                                .collect(Collectors.joining(", "))
                        + (saved.getAsBoolean()
                                ? "; the saved workloads stay in force, and `highlander status` on an outdated server names its files"
                                : "; a failover would change what runs, so give all of them the same file"));
        if (!found.equals(mismatch)) {
            mismatch = found;
            changed.accept(found);
        }
        if (decision.publish().isPresent() || !decision.expired().isEmpty()) {
            write(seen, decision.publish(), decision.expired());
        }
    }

    private static Duration grace(LoadedConfig own) {
        return own.file().filter(file -> Files.isSymbolicLink(file.resolveSibling("..data"))).isPresent()
                ? MOUNTED_GRACE
                : GRACE;
    }

    private static String describe(String id, String digest) {
        return id + (digest.equals(LoadedConfig.NO_WORKLOADS) ? " has no `workloads`" : " has workloads " + digest);
    }

    private static Map<String, Entry> entries(@Nullable ConfigMap map) {
        Map<String, Entry> entries = new HashMap<>();
        if (map != null && map.getMetadata().getAnnotations() != null) {
            map.getMetadata().getAnnotations().forEach((annotation, text) -> Entry.parse(text)
                    .filter(_ -> annotation.startsWith(PREFIX)).ifPresent(entry -> entries.put(annotation, entry)));
        }
        return entries;
    }

    /**
     * Peers write at the same moments, so the cache is often stale. A conflict is retried once on the current object.
     */
    private void write(@Nullable ConfigMap cached, Optional<Entry> own, Set<String> remove) {
        if (!tryWrite(cached, own, remove)) {
            boolean _ = tryWrite(current(), own, remove);
        }
    }

    private @Nullable ConfigMap current() {
        return client.configMaps().inNamespace(config.namespace()).withName(name).get();
    }

    private boolean tryWrite(@Nullable ConfigMap seen, Optional<Entry> own, Set<String> remove) {
        ConfigMap next = seen == null
                ? new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace(config.namespace())
                        .addToLabels(Marks.TENANT, config.tenant()).endMetadata().build()
                : new ConfigMapBuilder(seen).build();
        Map<String, String> annotations = new HashMap<>(next.getMetadata().getAnnotations());
        annotations.keySet().removeAll(remove);
        own.ifPresent(entry -> annotations.put(key, entry.text()));
        next.getMetadata().setAnnotations(annotations);
        try {
            if (seen == null) {
                client.resource(next).create();
            } else {
                client.resource(next).update();
            }
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != CONFLICT) {
                throw e;
            }
            return false;
        }
    }

    private synchronized void withdraw() {
        closed = true;
        try {
            ConfigMap seen = current();
            if (entries(seen).containsKey(key)) {
                write(seen, Optional.empty(), Set.of(key));
            }
        } catch (KubernetesClientException e) {
            LOG.debug("event=configuration-entry-left reason=\"{}\"", e.getMessage());
        }
    }

    /** Withdraws this controller's entry, without holding up a hand-over for long: one that stays expires. */
    @Override
    public void close() {
        ticks.close();
        informers.close();
        try {
            boolean _ = Thread.ofVirtual().name("configuration-withdraw").start(this::withdraw).join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
