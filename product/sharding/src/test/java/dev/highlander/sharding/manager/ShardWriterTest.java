package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.KubernetesShardStore;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manager's writes against an API server, beside a competing writer. Its cache has the shard as it was created. */
class ShardWriterTest {

    private static final long FIRST = Epochs.PER_TERM + 1;

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final String name = "shard-" + UUID.randomUUID();
    private final ShardStore other = new KubernetesShardStore(cluster.client(), "default", "keys");
    @AutoClose
    private final KubernetesClient client = new LocalClients(this::handle)
            .client(new TrustedUser("manager", List.of("system:masters")));
    private final ShardCache cache = new ShardCache();
    private final ShardWriter writer = new ShardWriter(new KubernetesShardStore(client, "default", "keys"), cache, 2,
            ManagerListener.NONE, InstantSource.system());
    private final ShardInstance created = create(name);
    private volatile String failingMethod = "";

    /** Not in the field's initializer, because PIT runs a class many times in one JVM. */
    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start();
        KubernetesClient admin = cluster.client();
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> admin.resource(definition).create());
        await().ignoreExceptions().until(() -> admin.resources(ShardInstance.class).list() != null);
    }

    @Test
    void aSpecIsNotWrittenOverAChangeButDecidedAgain() throws InterruptedException {
        other.update(withEpoch(created, 7));

        write(created);

        assertThat(storedEpoch()).isEqualTo(7);
        assertThat(cache.unsettled()).isEmpty();
        write(created);
        assertThat(storedEpoch()).isEqualTo(FIRST);
    }

    @Test
    void aShardIsNotRemovedAfterAChange() {
        ShardInstance changed = other.update(withEpoch(created, 7));

        writer.remove(created);
        assertThat(other.get(name)).isNotNull();

        writer.remove(changed);
        assertThat(other.get(name)).isNull();
        assertThat(cache.get(name)).isEmpty();
    }

    @Test
    void aWriteWithoutAResponseCannotTakeEffectOnceItIsSettled() {
        loseWrite();

        assertThat(writer.settle(new Epochs(1, FIRST))).isTrue();

        assertThatThrownBy(() -> other.update(withEpoch(created, FIRST))).isInstanceOfSatisfying(
                KubernetesClientException.class, late -> assertThat(late.getCode()).isEqualTo(ShardStore.CONFLICT));
        assertThat(writer.settle(new Epochs(1, FIRST))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT"})
    void aWriteStaysUnsettledWhileARequestFails(String method) {
        loseWrite();
        failingMethod = method;

        assertThatThrownBy(() -> writer.settle(new Epochs(1, FIRST))).isInstanceOf(KubernetesClientException.class);

        assertThat(cache.unsettled()).containsExactly(name);
    }

    @Test
    void settlingLeavesTheWriteOfANewerManagerAlone() {
        loseWrite();
        other.update(withEpoch(created, 2 * Epochs.PER_TERM));

        writer.settle(new Epochs(1, FIRST));

        assertThat(storedEpoch()).isEqualTo(2 * Epochs.PER_TERM);
    }

    @Test
    void eachOfSeveralWritesWithoutAResponseIsUnsettled() {
        ShardInstance second = create(name + "-2");
        failingMethod = "PUT";

        assertThatThrownBy(() -> write(created, second)).isInstanceOf(KubernetesClientException.class);

        assertThat(cache.unsettled()).containsExactly(name, name + "-2");
    }

    private void loseWrite() {
        failingMethod = "PUT";
        assertThatThrownBy(() -> write(created)).isInstanceOf(KubernetesClientException.class);
        failingMethod = "";
    }

    private void write(ShardInstance... shards) throws InterruptedException {
        writer.write(new Turn(Stream.of(shards)
                .map(shard -> new Turn.Write(shard.getSpec().withEpoch(FIRST), false, "a test")).toList(), FIRST,
                Ring.EMPTY));
    }

    private ShardInstance create(String shardId) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(shardId).build());
        shard.setSpec(ShardInstanceSpec.joining(shardId, "keys"));
        ShardInstance stored = other.create(shard);
        cache.put(stored);
        return stored;
    }

    private long storedEpoch() {
        return Objects.requireNonNull(other.get(name)).getSpec().epoch();
    }

    private static ShardInstance withEpoch(ShardInstance shard, long epoch) {
        return shard.with(shard.getSpec().withEpoch(epoch));
    }

    private void handle(Exchange request) throws IOException {
        if (request.method().equals(failingMethod)) {
            throw new IOException("the connection breaks");
        }
        cluster.handler().handle(request);
    }
}
