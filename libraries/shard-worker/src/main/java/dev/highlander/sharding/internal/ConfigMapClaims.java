package dev.highlander.sharding.internal;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.KubernetesShardStore;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores claims as ConfigMaps, one per object being processed. Slots alone do not give mutual exclusion when a key
 * changes: each worker owns the slot of the version that it sees, and the new owner may never have seen the old
 * version.
 * <ol>
 * <li>While holding a permit for the slot, create a ConfigMap that is named after the object's UID and records the slot
 *     and the process.
 * <li>If it exists, replace it by compare-and-swap, but only if its slot now belongs to a process other than its
 *     holder. A slot moves only after its tasks have ended, so a claim needs no lease of its own.
 * <li>Read the object, and give up if its slot has changed: an old version must not be processed after a newer one.
 * <li>Delete the claim after the work. The owner of a slot deletes its stale claims.
 * </ol>
 */
public final class ConfigMapClaims implements Claims {
    private static final Logger log = LoggerFactory.getLogger(ConfigMapClaims.class);
    private static final String SLOT = "slot";
    private static final String HOLDER = "holder";
    /** Makes each replacement a new version, which an earlier, delayed deletion does not match. */
    private static final String NONCE = "nonce";

    private final KubernetesClient client;
    private final ShardConfig config;
    private final KeyRule rule;
    private final Supplier<String> token;
    private final IntPredicate owns;
    private final ShardStore shards;
    /** The claims that a thread of this process holds or is acquiring. */
    private final Set<String> inUse = ConcurrentHashMap.newKeySet();
    private final Map<String, ConfigMap> held = new ConcurrentHashMap<>();
    private final AtomicBoolean sweeping = new AtomicBoolean();

    private ConfigMapClaims(KubernetesClient client, ShardConfig config, KeyRule rule, Supplier<String> token,
            IntPredicate owns) {
        this.client = client;
        this.config = config;
        this.rule = rule;
        this.token = token;
        this.owns = owns;
        this.shards = new KubernetesShardStore(client, config.getMetadata().getNamespace(),
                config.getMetadata().getName());
    }

    /**
     * Returns the claims for a key rule: {@link Claims#NONE} if its keys cannot change.
     *
     * @param token this process's holder identity
     * @param owns whether this process currently owns a slot
     * @throws IllegalStateException if claims are needed and this account may not write them
     */
    public static Claims of(KubernetesClient client, ShardConfig config, KeyRule rule, Supplier<String> token,
            IntPredicate owns) {
        if (!(rule instanceof KeyRule.Label || rule instanceof KeyRule.Path)) {
            return NONE;
        }
        ConfigMapClaims claims = new ConfigMapClaims(client, config, rule, token, owns);
        claims.requireRights();
        return claims;
    }

    private void requireRights() {
        try {
            client.resource(claim(name("dry-run"), 0)).dryRun().create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            throw new IllegalStateException("ShardConfig " + config.getMetadata().getNamespace() + "/"
                    + config.getMetadata().getName()
                    + " has a keyBy that can change, so each object in work is claimed by a ConfigMap; this account needs list, create, update "
                    + "and delete on that namespace's ConfigMaps (highlander-operator-claims in deploy/operators/rbac.yaml): "
                    + e.getMessage(), e);
        }
    }

    @Override
    public boolean tryClaim(HasMetadata object) {
        String name = name(object.getMetadata().getUid());
        int slot = slotOf(object);
        if (!inUse.add(name)) {
            return false;
        }
        boolean claimed = false;
        try {
            write(claim(name, slot)).ifPresent(written -> held.put(name, written));
            claimed = held.containsKey(name) && isStillIn(slot, object) && owns.test(slot);
            return claimed;
        } finally {
            if (!claimed) {
                release(object);
            }
        }
    }

    private Optional<ConfigMap> write(ConfigMap claim) {
        try {
            return Optional.of(client.resource(claim).create());
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT) {
                throw e;
            }
            return replace(claim);
        }
    }

    private Optional<ConfigMap> replace(ConfigMap claim) {
        // Use list, because workers lack the get permission.
        List<ConfigMap> found = client.configMaps().inNamespace(claim.getMetadata().getNamespace())
                .withField("metadata.name", claim.getMetadata().getName()).list().getItems();
        if (found.isEmpty() || !isOver(found.get(0))) {
            return Optional.empty();
        }
        claim.getMetadata().setResourceVersion(found.get(0).getMetadata().getResourceVersion());
        try {
            return Optional.of(client.resource(claim).update());
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Whether a claim is stale. This process's own claim always is, because the caller has exclusive use of its name.
     */
    private boolean isOver(ConfigMap claim) {
        String holder = claim.getData().getOrDefault(HOLDER, "");
        int slot = slotOf(claim.getData());
        return holder.equals(token.get()) || shards.list().stream().map(ShardInstance::getSpec)
                .anyMatch(spec -> !spec.holder().isEmpty() && !spec.holder().equals(holder)
                        && SlotSet.of(spec.hashRanges()).contains(slot));
    }

    private boolean isStillIn(int slot, HasMetadata object) {
        HasMetadata present = client.resource(object).get();
        return present == null || !present.getMetadata().getUid().equals(object.getMetadata().getUid())
                || slotOf(present) == slot;
    }

    @Override
    public void release(HasMetadata object) {
        String name = name(object.getMetadata().getUid());
        ConfigMap claim = held.remove(name);
        try {
            if (claim != null) {
                delete(claim);
            }
        } catch (KubernetesClientException e) {
            log.warn("claim={} is not deleted yet, and its object may wait for the next sweep: {}", name,
                    e.getMessage());
        } finally {
            inUse.remove(name);
        }
    }

    @Override
    public void sweep() {
        if (sweeping.compareAndSet(false, true)) {
            Thread.ofVirtual().name("shard-claims").start(this::deleteLeftovers);
        }
    }

    private void deleteLeftovers() {
        try {
            for (ConfigMap claim : client.configMaps().inNamespace(config.getMetadata().getNamespace())
                    .withLabel(LABEL, config.getMetadata().getName()).list().getItems()) {
                if (owns.test(slotOf(claim.getData())) && !inUse.contains(claim.getMetadata().getName())) {
                    delete(claim);
                }
            }
        } catch (KubernetesClientException e) {
            log.warn("config={} cannot remove claims that were left behind, and tries again: {}",
                    config.getMetadata().getName(), e.getMessage());
        } finally {
            sweeping.set(false);
        }
    }

    /** Deletes only this resourceVersion, because a newer one is a live claim. */
    private void delete(ConfigMap claim) {
        try {
            client.resource(claim).lockResourceVersion(claim.getMetadata().getResourceVersion()).delete();
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT) {
                throw e;
            }
        }
    }

    private ConfigMap claim(String name, int slot) {
        return new ConfigMapBuilder().withNewMetadata().withName(name)
                .withNamespace(config.getMetadata().getNamespace())
                .withLabels(Map.of(LABEL, config.getMetadata().getName()))
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind())
                        .withName(config.getMetadata().getName()).withUid(config.getMetadata().getUid()).build())
                .endMetadata()
                .withData(
                        Map.of(SLOT, Integer.toString(slot), HOLDER, token.get(), NONCE, UUID.randomUUID().toString()))
                .build();
    }

    private String name(String uid) {
        return config.getMetadata().getName() + "-claim-" + uid;
    }

    private int slotOf(HasMetadata object) {
        return SlotSet.slotOf(rule.position(object));
    }

    private static int slotOf(Map<String, String> claim) {
        return Integer.parseInt(claim.getOrDefault(SLOT, "0"));
    }
}
