package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers a worker's in-memory state when slots move, through a ConfigMap that is annotated with the slots. The old
 * owner writes it before releasing them, and the new owner reads it before starting work. A crashed worker's state is
 * lost.
 */
final class StateTransfer {
    private static final Logger log = LoggerFactory.getLogger(StateTransfer.class);
    /** The size limit of a ConfigMap, in bytes. */
    private static final int MAX_BYTES = 1 << 20;
    /** The label whose value is the kind of state. */
    static final String STATE = "shard.io/state";
    private static final String RANGES = "shard.io/ranges";
    private static final String EPOCH = "shard.io/epoch";
    private static final String KEY = "state";
    private static final int THROTTLED = 429;

    private final KubernetesClient client;
    private final Identity identity;
    private final ShardConfig config;
    private final String kind;
    private final SlotState memory;
    /** State that was released but not yet written. Used only by the reporting thread. */
    private final Deque<ConfigMap> unwritten = new ArrayDeque<>();
    /** The names under which that state was released, because it can be released only once. */
    private final Set<String> released = new HashSet<>();

    /** Per-slot state that can be transferred. */
    interface SlotState {
        /** Removes and returns the state of the given slots; empty if there is none. */
        byte[] release(SlotSet slots);

        /** Whether {@link #release} gives up only as much as fits into a ConfigMap, and is to be called until it returns nothing. */
        default boolean releasesInParts() {
            return false;
        }

        /** Restores state that another worker released. */
        void adopt(SlotSet slots, byte[] state);
    }

    /**
     * Creates the transfer for one kind of state.
     *
     * @param kind distinguishes its ConfigMaps from those of other kinds
     */
    StateTransfer(KubernetesClient client, Identity identity, ShardConfig config, String kind, SlotState memory) {
        this.client = client;
        this.identity = identity;
        this.config = config;
        this.kind = kind;
        this.memory = memory;
    }

    /** Saves the state of slots that this worker releases. Call it again if it throws. */
    void leaves(SlotSet slots, long epoch) {
        // Include the first slot: in one epoch, slots may move to several workers, each with its own state.
        String name = identity.shard() + "-" + kind + "-" + epoch + "-" + slots.stream().min().orElse(0);
        if (!released.contains(name)) {
            release(name, slots, epoch);
            released.add(name);
        }
        writeReleased();
    }

    private void release(String name, SlotSet slots, long epoch) {
        for (int part = 0; part == 0 || memory.releasesInParts(); part++) {
            byte[] state = memory.release(slots);
            if (state.length == 0) {
                return;
            }
            if (state.length > MAX_BYTES) {
                log.error("shard={} epoch={} {} of {} bytes is not transferred to the next owner; the limit is {}",
                        identity.shard(), epoch,
                        kind, state.length, MAX_BYTES);
            } else {
                unwritten.add(configMap(part == 0 ? name : name + "-" + part, slots, epoch, state));
            }
        }
    }

    /** Writes what a failed {@link #leaves} has left unwritten. */
    void writeReleased() {
        while (!unwritten.isEmpty()) {
            create(unwritten.getFirst());
            unwritten.removeFirst();
        }
        released.clear();
    }

    /** A ConfigMap whose state the next owners of some slots adopt. */
    ConfigMap configMap(String name, SlotSet slots, long epoch, byte[] state) {
        String ranges = slots.ranges().stream().map(HashRange::toString).collect(Collectors.joining(","));
        return new ConfigMapBuilder().withNewMetadata().withName(name)
                .withNamespace(identity.namespace())
                .withLabels(Map.of(ShardNames.CONFIG, identity.config(), STATE, kind))
                .withAnnotations(Map.of(RANGES, ranges, EPOCH, Long.toString(epoch)))
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(identity.config()).withUid(config.getMetadata().getUid())
                        .build())
                .endMetadata().withBinaryData(Map.of(KEY, Base64.getEncoder().encodeToString(state))).build();
    }

    private void create(ConfigMap map) {
        try {
            client.resource(map).create();
        } catch (KubernetesClientException e) {
            if (isTransient(e)) {
                throw e;
            }
            if (e.getCode() != ShardStore.CONFLICT) {
                // A retry would be rejected again, and moving the keys matters more than their state.
                log.error("shard={} epoch={} {} is not transferred to the next owner: {}", identity.shard(), epoch(map),
                        kind,
                        e.getMessage());
            }
        }
    }

    /** Whether the same write may succeed later. */
    static boolean isTransient(KubernetesClientException failure) {
        return ShardStore.isUncertain(failure) || failure.getCode() == THROTTLED;
    }

    /** The saved state of all kinds, oldest first. */
    List<ConfigMap> list() {
        return client.configMaps().inNamespace(identity.namespace()).withLabel(ShardNames.CONFIG, identity.config())
                .withLabel(STATE).list().getItems().stream()
                .sorted(Comparator.comparingLong(StateTransfer::epoch)).toList();
    }

    /** Adopts the part of the {@linkplain #list saved state} that belongs to newly gained slots. */
    void inherits(SlotSet gained, List<ConfigMap> saved) {
        for (ConfigMap map : saved) {
            SlotSet slots = slots(map);
            if (kind.equals(map.getMetadata().getLabels().get(STATE)) && slots.intersects(gained)) {
                memory.adopt(slots.and(gained),
                        Base64.getDecoder().decode(map.getBinaryData().getOrDefault(KEY, "")));
                keepRest(map, slots.minus(gained));
            }
        }
    }

    private void keepRest(ConfigMap map, SlotSet rest) {
        if (rest.isEmpty()) {
            client.resource(map).delete();
        } else {
            map.getMetadata().getAnnotations().put(RANGES,
                    rest.ranges().stream().map(HashRange::toString).collect(Collectors.joining(",")));
            client.resource(map).update();
        }
    }

    private static long epoch(ConfigMap map) {
        return Long.parseLong(map.getMetadata().getAnnotations().getOrDefault(EPOCH, "0"));
    }

    private static SlotSet slots(ConfigMap map) {
        String ranges = map.getMetadata().getAnnotations().getOrDefault(RANGES, "");
        return SlotSet.of(Arrays.stream(ranges.split(",")).filter(range -> !range.isEmpty()).map(range -> {
            int dash = range.indexOf('-');
            return new HashRange(Long.parseLong(range.substring(0, dash)), Long.parseLong(range.substring(dash + 1)));
        }).toList());
    }
}
