package dev.highlander.operator;

import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Duty;
import dev.highlander.sharding.worker.LoadMeter;
import dev.highlander.sharding.worker.Membership;
import dev.highlander.sharding.worker.Permit;
import dev.highlander.sharding.worker.Tenure;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link ShardAssignment}. It issues a permit for each reconciliation, and notifies the operator
 * of newly assigned objects. No object is assigned until {@link #begin} is called. Thread-safe.
 */
public final class Share implements Duty, ShardAssignment {
    private static final Logger log = LoggerFactory.getLogger(Share.class);

    private final List<Keys> keys = new CopyOnWriteArrayList<>();
    private final LongSupplier clock;
    private final LongAdder processed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Map<Permit, HasMetadata> inWork = new ConcurrentHashMap<>();
    /** The UIDs of assigned objects that could not be claimed yet. They are offered to the operator again. */
    private final Set<String> unclaimed = ConcurrentHashMap.newKeySet();
    private volatile Optional<Holding> holding = Optional.empty();
    /** The slots that have been announced to the operator. Only the membership thread uses it. */
    private SlotSet told = SlotSet.NONE;

    private record Holding(Tenure tenure, KeyRule rule, Claims claims, int capacity, LoadMeter load) {
        int slotOf(HasMetadata object) {
            return SlotSet.slotOf(rule.position(object));
        }
    }

    /**
     * Creates an empty assignment.
     *
     * @param clock a monotonic clock, in nanoseconds
     */
    public Share(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Activates the assignment. The tenure provides the owned ranges, and the rule maps each object to its position on
     * the ring.
     *
     * @param capacity the maximum number of concurrent reconciliations, at least 1
     */
    public Share begin(Tenure tenure, KeyRule rule, int capacity) {
        return begin(tenure, rule, Claims.NONE, capacity);
    }

    /** Activates the assignment for objects whose keys can change, and which therefore need per-object claims. */
    Share begin(Tenure tenure, KeyRule rule, Claims claims, int capacity) {
        holding = Optional.of(new Holding(tenure, rule, claims, capacity, new LoadMeter(capacity, clock)));
        return this;
    }

    @Override
    public void follow(Keys more) {
        keys.add(more);
    }

    @Override
    public boolean isMine(HasMetadata object) {
        Optional<Holding> now = holding;
        return now.isPresent() && !Claims.isClaim(object)
                && now.get().tenure().owned().contains(now.get().slotOf(object));
    }

    @Override
    public Optional<Permit> tryAcquire(HasMetadata object) {
        Optional<Permit> permit = holding.filter(ignored -> !Claims.isClaim(object))
                .flatMap(now -> now.tenure().enter(now.slotOf(object)));
        if (permit.isEmpty()) {
            return permit;
        }
        boolean claimed = false;
        try {
            claimed = begun().claims().tryClaim(object);
        } catch (KubernetesClientException e) {
            log.warn("object={} cannot be claimed, and is tried again: {}", name(object), e.getMessage());
        } finally {
            if (!claimed) {
                permit.get().close();
                unclaimed.add(object.getMetadata().getUid());
            }
        }
        if (!claimed) {
            return Optional.empty();
        }
        unclaimed.remove(Objects.requireNonNullElse(object.getMetadata().getUid(), ""));
        inWork.put(permit.get(), object);
        begun().load().add(1);
        return permit;
    }

    @Override
    public void release(Permit permit, boolean success) {
        permit.close();
        HasMetadata object = inWork.remove(permit);
        if (object != null) {
            begun().claims().release(object);
        }
        begun().load().add(-1);
        (success ? processed : failed).increment();
    }

    @Override
    public void owns(SlotSet owned, SlotSet arriving) {
        SlotSet gained = owned.minus(told);
        Set<String> again = Set.copyOf(unclaimed);
        unclaimed.removeAll(again);
        if (!gained.isEmpty() || !again.isEmpty()) {
            Holding now = begun();
            try {
                keys.forEach(some -> some.gained(object -> isMine(object) && (gained.contains(now.slotOf(object))
                        || again.contains(Objects.requireNonNullElse(object.getMetadata().getUid(), "")))));
            } catch (RuntimeException e) {
                unclaimed.addAll(again);
                throw e;
            }
        }
        told = owned;
    }

    @Override
    public Membership.Figures figures() {
        List<String> sample = mine().limit(ShardInstanceStatus.SAMPLE).map(Share::name).toList();
        Holding now = begun();
        if (!now.tenure().owned().isEmpty()) {
            now.claims().sweep();
        }
        return new Membership.Figures(now.load().read(), now.capacity(), 0, (int) mine().count(), sample,
                processed.sum(),
                failed.sum(), List.of());
    }

    /** Returns the active assignment, or throws if this replica has not joined yet. */
    private Holding begun() {
        return holding.orElseThrow(() -> new IllegalStateException("this replica has not joined yet"));
    }

    private Stream<? extends HasMetadata> mine() {
        return keys.stream().flatMap(Keys::all).filter(this::isMine);
    }

    private static String name(HasMetadata object) {
        String namespace = Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
        return object.getKind() + "/" + (namespace.isEmpty() ? "" : namespace + "/") + object.getMetadata().getName();
    }

    /** Holds no resources. Reconciliations in flight either finish or are interrupted. */
    @Override
    public void close() {}
}
