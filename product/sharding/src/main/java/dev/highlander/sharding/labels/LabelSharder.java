package dev.highlander.sharding.labels;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import dev.highlander.sharding.worker.Key;
import dev.highlander.sharding.worker.KeySource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Labels each object that a config selects with its owning replica, and reassigns objects when replicas join, leave or
 * die.
 * <ol>
 * <li>A replica is a member while it renews a Lease that it created, with its own name and the label
 *     {@code shard.io/config}.
 * <li>To move an object from a live replica, the sharder sets the drain label. The replica removes both labels once it
 *     has released the object.
 * <li>An expired Lease is first revoked by a compare-and-swap on the expired version. Its objects are then reassigned
 *     without draining.
 * <li>The Lease is deleted when no object names the replica. Only then can a replica of that name rejoin, so no earlier
 *     assignment applies to it.
 * </ol>
 *
 * <p>Every write is conditional on the resourceVersion that it was based on. Run one instance, under leader election. A
 * deposed instance cannot overwrite a version that it has not seen.
 */
public final class LabelSharder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LabelSharder.class);
    private static final int CONFLICT = 409;
    private static final int GONE = 404;
    private static final int CONCURRENCY = 16;
    private static final int LONGEST_LABEL = 63;
    private static final Duration REQUEUE_DELAY = Duration.ofSeconds(1);
    private static final String ALL = "replicas";

    private final LabelWrites writes;
    private final LabelNames names;
    private final Strategy strategy;
    private final KeyRule rule;
    private final Duration drainTimeout;
    private final TimeSource time;
    private final Informers informers = new Informers();
    private final Informer<Lease> leases;
    private final KeySource objects;
    private final Controller<Key> labelling;
    private final Controller<String> reviewing;
    private final Thread starter;
    private volatile Ring ring = Ring.EMPTY;
    private volatile Map<String, Labelling.ReplicaState> standings = Map.of();
    /** When the wait began for each object that its owner has not released yet. */
    private final Map<Key, Long> asked = new ConcurrentHashMap<>();

    // Used only by the single worker of {@link #reviewing}.
    private final ReplicaLeases presence = new ReplicaLeases();
    /** The UIDs of deleted Leases, which may still be in the informer cache. */
    private final Set<String> removed = new HashSet<>();
    private Set<String> members = Set.of();

    private LabelSharder(KubernetesClient client, String namespace, String config, ShardConfigSpec spec,
            TimeSource time) {
        this.names = new LabelNames(config);
        this.writes = new LabelWrites(client, namespace, names, spec);
        this.strategy = Strategy.of(spec);
        this.rule = KeyRule.parse(spec.keyBy());
        this.drainTimeout = spec.migration().orElse(Migration.DEFAULT).timeout();
        this.time = time;
        this.labelling = Controller.named("labels").<Key>reconciler(this::label).workers(CONCURRENCY).time(time)
                .build();
        this.reviewing = Controller.named(ALL).<String>reconciler(ignored -> review()).workers(1).time(time).build();
        this.objects = KeySource.informed(client, spec, namespace, labelling::enqueue, time);
        this.leases = informers.watch(client, Lease.class).inNamespace(namespace).withLabel(ShardNames.CONFIG, config)
                .feed(ignored -> ALL, reviewing::enqueue).start();
        this.starter = Thread.ofVirtual().name("labels-start").unstarted(this::begin);
    }

    /**
     * Starts the sharder in the background.
     *
     * @param client the caller closes it
     * @param namespace the namespace of the config and of the replicas' Leases
     * @param config the config's name
     * @param spec the config's spec, read only once
     * @throws IllegalArgumentException if the spec selects nothing, or an unknown kind
     */
    public static LabelSharder start(KubernetesClient client, String namespace, String config, ShardConfigSpec spec,
            TimeSource time) {
        if (spec.sharded().isEmpty()) {
            throw new IllegalArgumentException("spec.sharded is empty; expected the kinds whose objects are labelled");
        }
        LabelSharder sharder = new LabelSharder(client, namespace, config, spec, time);
        sharder.starter.start();
        return sharder;
    }

    private void begin() {
        try {
            while (!informers.awaitSync(Duration.ofSeconds(10))) {
                log.warn("waiting for the first list of Leases; may this account list them?");
            }
            reviewing.enqueue(ALL);
            reviewing.start();
            labelling.start();
        } catch (InterruptedException | IllegalStateException ignored) {
            Thread.currentThread().interrupt(); // closed during startup
        }
    }

    /** Returns the replica for an object that is about to be created, or empty if that is not known yet. */
    public Optional<String> ownerOf(HasMetadata object) {
        boolean placed = !(rule instanceof KeyRule.Uid) || object.getMetadata().getUid() != null;
        return placed ? ring.shardAt(rule.position(object)) : Optional.empty();
    }

    /** Returns the label keys of this config. */
    public LabelNames names() {
        return names;
    }

    /** Reconciles the replicas' Leases, and rebuilds the ring if membership has changed. */
    private Outcome review() {
        List<Lease> shown = leases.list();
        removed.retainAll(shown.stream().map(lease -> lease.getMetadata().getUid()).toList());
        List<Lease> present = shown.stream().filter(lease -> !removed.contains(lease.getMetadata().getUid())).toList();
        Map<String, Labelling.ReplicaState> next = new HashMap<>();
        Set<String> staying = new TreeSet<>();
        for (Lease lease : present) {
            String replica = lease.getMetadata().getName();
            if (replica.length() > LONGEST_LABEL) {
                log.warn("replica={} is ignored: its name exceeds the {} characters of a label value", replica,
                        LONGEST_LABEL);
                continue;
            }
            ReplicaLeases.State state = presence.of(lease, time.nanos());
            if (state == ReplicaLeases.State.LAPSED) {
                log.warn("replica={} has not renewed its Lease; reassigning its objects", replica);
                writes.end(lease);
            }
            // An expired replica counts as ended only once the informer shows the revocation.
            next.put(replica,
                    state == ReplicaLeases.State.ENDED ? Labelling.ReplicaState.ENDED : Labelling.ReplicaState.ACTING);
            if (state == ReplicaLeases.State.HELD && !ReplicaLeases.isDrained(lease)) {
                staying.add(replica);
            }
        }
        presence.keep(present);
        if (!next.equals(standings) || !staying.equals(members)) {
            standings = Map.copyOf(next);
            members = staying;
            ring = strategy.assign(ring, members.stream().map(Member::of).toList());
            log.info("config={} replicas={}", names.config(), members);
            requeueAll();
        }
        present.stream().filter(lease -> next.get(lease.getMetadata().getName()) == Labelling.ReplicaState.ENDED)
                .forEach(this::remove);
        return Outcome.again(REQUEUE_DELAY);
    }

    private void requeueAll() {
        // Dropping and regaining all slots requeues every key. Marking them as arriving keeps them cached.
        objects.follow(SlotSet.NONE, SlotSet.ALL);
        objects.follow(SlotSet.ALL, SlotSet.NONE);
    }

    private void remove(Lease lease) {
        if (!writes.isNamed(lease.getMetadata().getName()) && writes.remove(lease)) {
            removed.add(lease.getMetadata().getUid());
            log.info("replica={} is gone, and no object has its label", lease.getMetadata().getName());
        }
    }

    private Labelling.ReplicaState standing(String replica) {
        return standings.getOrDefault(replica, Labelling.ReplicaState.UNKNOWN);
    }

    private Outcome label(Key key) {
        GenericKubernetesResource object = objects.get(key);
        if (object == null) {
            asked.remove(key);
            return Outcome.done();
        }
        Optional<String> wanted = ring.shardOf(objects.slotOf(object));
        try {
            return switch (Labelling.next(object.getMetadata(), names, wanted, this::standing)) {
                case Labelling.NoChange(boolean waiting) when waiting -> await(key, object);
                case Labelling.NoChange ignored -> {
                    asked.remove(key);
                    yield Outcome.done();
                }
                case Labelling.Drain ignored -> {
                    writes.drain(object);
                    yield Outcome.again(drainTimeout);
                }
                case Labelling.Assign give -> {
                    writes.give(object, give);
                    asked.remove(key);
                    yield Outcome.done();
                }
            };
        } catch (KubernetesClientException e) {
            if (e.getCode() == CONFLICT || e.getCode() == GONE) {
                return Outcome.done(); // The object changed; its watch event requeues it.
            }
            throw e;
        }
    }

    /**
     * Waits for the owner to release an object. After the timeout, an owner without a Lease gets a revoked one, so that
     * it cannot join while its objects move.
     */
    private Outcome await(Key key, GenericKubernetesResource object) {
        long since = asked.computeIfAbsent(key, ignored -> time.nanos());
        String owner = owner(object).orElse("");
        if (time.since(since).compareTo(drainTimeout) < 0) {
            return Outcome.again(REQUEUE_DELAY);
        }
        asked.put(key, time.nanos());
        if (standing(owner) == Labelling.ReplicaState.UNKNOWN) {
            writes.createEnded(owner);
        } else {
            log.warn("replica={} has not released {}", owner, key.name());
        }
        return Outcome.again(REQUEUE_DELAY);
    }

    private Optional<String> owner(GenericKubernetesResource object) {
        Map<String, String> labels = object.getMetadata().getLabels();
        return labels == null ? Optional.empty() : Optional.ofNullable(labels.get(names.shard()));
    }

    /** Stops the sharder. The labels remain, and the replicas keep their objects. */
    @Override
    public void close() {
        starter.interrupt();
        reviewing.close();
        labelling.close();
        objects.close();
        informers.close();
    }
}
