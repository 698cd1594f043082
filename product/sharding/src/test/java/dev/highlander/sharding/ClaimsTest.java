package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.internal.ConfigMapClaims;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One object whose key changes, and the workers of both keys, step by step. */
@Tag("integration")
class ClaimsTest {
    private static final KeyRule RULE = KeyRule.parse("label:team");

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final ShardConfig config = config();
    private final ConfigMap old = client.resource(new ConfigMapBuilder().withNewMetadata().withName("site")
            .addToLabels("team", "old").endMetadata().build()).create();
    private final Claims first = claims("first");

    private ShardConfig config() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> client.resource(definition).create());
        return client.resource(client.getKubernetesSerialization().unmarshal(
                "---\n{apiVersion: shard.io/v1, kind: ShardConfig, metadata: {name: sites}, spec: {keyBy: 'label:team'}}",
                ShardConfig.class)).create();
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    private Claims claims(String token) {
        return ConfigMapClaims.of(client, config, RULE, () -> token, _ -> true);
    }

    private ConfigMap relabel() {
        return client
                .resource(new ConfigMapBuilder(old).editMetadata().addToLabels("team", "new").endMetadata().build())
                .update();
    }

    private void oldSlotBelongsTo(String token) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(
                new ObjectMetaBuilder().withName("shard").withLabels(Map.of(ShardNames.CONFIG, "sites")).build());
        shard.setSpec(new ShardInstanceSpec("shard", "sites", 1, token, null,
                SlotSet.of(IntStream.of(SlotSet.slotOf(RULE.position(old)))).ranges(), List.of(), List.of()));
        client.resource(shard).delete();
        client.resource(shard).create();
    }

    private List<ConfigMap> stored() {
        return client.configMaps().withLabel(Claims.LABEL).list().getItems();
    }

    @Test
    void theNewOwnerWaitsAndTheOldVersionIsNotWorkedOnAfterwards() {
        oldSlotBelongsTo("first");
        Claims second = claims("second");
        assertThat(first.tryClaim(old)).isTrue();
        ConfigMap changed = relabel();
        assertThat(second.tryClaim(changed)).isFalse();
        first.release(old);
        assertThat(second.tryClaim(changed)).isTrue();
        second.release(changed);
        assertThat(first.tryClaim(old)).as("its informer lags").isFalse();
        assertThat(stored()).isEmpty();
    }

    @Test
    void aDeadWorkersClaimEndsWhenItsSlotHasAnotherOwner() {
        Claims second = claims("second");
        assertThat(first.tryClaim(old)).isTrue();
        ConfigMap changed = relabel();
        assertThat(second.tryClaim(changed)).as("a deleted ShardInstance proves nothing").isFalse();
        oldSlotBelongsTo("third");
        assertThat(second.tryClaim(changed)).isTrue();
        first.release(old);
        assertThat(stored()).as("a late release deletes only its own").hasSize(1);
    }

    @Test
    void anAbandonedClaimIsDeletedByTheNewOwnerOfItsSlot() {
        assertThat(first.tryClaim(old)).isTrue();
        claims("successor").sweep();
        await().until(() -> stored().isEmpty());
    }
}
