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
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes along what one worker remembers of keys that change hands. For that moment it stands in a config map, which says of which slots it is: the old owner writes it
 * before it lets go, the new one reads it before it begins. What a worker that died had in its memory is lost, as ever.
 */
final class StateTransfer {
    private static final Logger log = LoggerFactory.getLogger(StateTransfer.class);
    /** What a config map can hold. */
    private static final int MOST = 1 << 20;
    /** Label; its value is the kind of memory. */
    private static final String STATE = "shard.io/state";
    private static final String RANGES = "shard.io/ranges";
    private static final String EPOCH = "shard.io/epoch";
    private static final String KEY = "state";

    private final KubernetesClient client;
    private final Identity identity;
    private final ShardConfig config;
    private final String kind;
    private final Memory memory;
    /** What has been given up and is not yet kept, by the name that it is to get: it gives it up only once. Of the reporting thread alone. */
    private final Map<String, byte[]> unkept = new HashMap<>();

    /** What somebody remembers of keys. */
    interface Memory {
        /** Gives up what is remembered of some slots; empty if there is nothing. */
        byte[] release(SlotSet slots);

        /** Takes what another has given up. */
        void adopt(SlotSet slots, byte[] state);
    }

    /**
     * A way for one kind of memory.
     *
     * @param kind a word by which it is told from others
     */
    StateTransfer(KubernetesClient client, Identity identity, ShardConfig config, String kind, Memory memory) {
        this.client = client;
        this.identity = identity;
        this.config = config;
        this.kind = kind;
        this.memory = memory;
    }

    /** Keeps the state of slots that this worker lets go of. To be called again if it fails. */
    void leaves(SlotSet slots, long epoch) {
        // With one epoch slots may leave for several others, each with a state of its own.
        String name = identity.shard() + "-" + kind + "-" + epoch + "-" + slots.stream().min().orElse(0);
        keep(name, slots, epoch, unkept.computeIfAbsent(name, ignored -> memory.release(slots)));
        unkept.remove(name);
    }

    private void keep(String name, SlotSet slots, long epoch, byte[] state) {
        if (state.length == 0) {
            return;
        }
        if (state.length > MOST) {
            log.error("shard={} epoch={} {} of {} bytes does not go along: at most {} do", identity.shard(), epoch,
                    kind,
                    state.length, MOST);
            return;
        }
        String ranges = slots.ranges().stream().map(HashRange::toString).collect(Collectors.joining(","));
        ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName(name)
                .withNamespace(identity.namespace())
                .withLabels(Map.of(ShardNames.CONFIG, identity.config(), STATE, kind))
                .withAnnotations(Map.of(RANGES, ranges, EPOCH, Long.toString(epoch)))
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(identity.config()).withUid(config.getMetadata().getUid())
                        .build())
                .endMetadata().withBinaryData(Map.of(KEY, Base64.getEncoder().encodeToString(state))).build();
        try {
            client.resource(map).create();
        } catch (KubernetesClientException e) {
            if (ShardStore.isUncertain(e)) {
                throw e;
            }
            if (e.getCode() != ShardStore.CONFLICT) {
                // A refusal would be the same again, and the keys are worth more than what is known of them.
                log.error("shard={} epoch={} {} of {} bytes does not go along: {}", identity.shard(), epoch, kind,
                        state.length, e.getMessage());
            }
        }
    }

    /** Gives the processor what others have left for slots that are this worker's from now on. */
    void inherits(SlotSet gained) {
        List<ConfigMap> states = client.configMaps().inNamespace(identity.namespace())
                .withLabels(Map.of(ShardNames.CONFIG, identity.config(), STATE, kind)).list().getItems().stream()
                .sorted(Comparator.comparingLong(StateTransfer::epoch)).toList();
        for (ConfigMap map : states) {
            SlotSet slots = slots(map);
            if (slots.intersects(gained)) {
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
