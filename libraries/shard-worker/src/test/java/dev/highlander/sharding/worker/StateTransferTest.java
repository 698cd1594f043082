package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateTransferTest {
    private final TestCluster cluster = TestCluster.start();
    private final SlotState old = new SlotState();
    private final SlotState next = new SlotState();

    @AfterEach
    void end() {
        cluster.close();
    }

    /** Exports its state only once, as a real processor does. */
    private static final class SlotState implements StateTransfer.SlotState {
        byte[] state = new byte[0];
        final List<SlotSet> adopted = new ArrayList<>();

        @Override
        public byte[] release(SlotSet slots) {
            byte[] given = state;
            state = new byte[0];
            return given;
        }

        @Override
        public void adopt(SlotSet slots, byte[] given) {
            adopted.add(slots);
            state = given;
        }
    }

    private StateTransfer transfer(String shard, StateTransfer.SlotState memory) {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("c").withNamespace("default").withUid("u").build());
        return new StateTransfer(cluster.client(), new Identity("default", "c", shard, "", ""), config, "state",
                memory);
    }

    private static SlotSet slots(int from, int to) {
        return SlotSet.of(IntStream.range(from, to));
    }

    @Test
    void transfersMebibyteOfStateAndCleansUp() {
        byte[] state = new byte[1 << 20];
        new Random(1).nextBytes(state);
        old.state = state;
        transfer("a", old).leaves(slots(0, 100), 7);
        transfer("b", next).inherits(slots(0, 100), transfer("b", next).list());
        assertThat(next.state).isEqualTo(state);
        assertThat(cluster.client().configMaps().inNamespace("default").list().getItems()).isEmpty();
    }

    @Test
    void eachSuccessorInheritsStateOfItsOwnSlots() {
        StateTransfer from = transfer("a", old);
        old.state = new byte[]{1};
        from.leaves(slots(0, 100), 7);
        old.state = new byte[]{2};
        from.leaves(slots(100, 200), 7);
        transfer("b", next).inherits(slots(100, 200), transfer("b", next).list());
        assertThat(next.state).containsExactly(2);
        assertThat(next.adopted).containsExactly(slots(100, 200));
    }

    @Test
    void aMoveThatIsCalledOffBringsTheStateBack() {
        StateTransfer transfer = transfer("a", old);
        old.state = new byte[]{5};
        transfer.leaves(slots(0, 100), 7);
        transfer.inherits(slots(0, 100), transfer.list());
        assertThat(old.state).containsExactly(5);
    }

    @Test
    void marksAndDeadLettersBeyondOneConfigMapAllArrive() {
        List<ObjectMeta> objects = IntStream.range(0, 70_000)
                .mapToObj(i -> new ObjectMetaBuilder().withUid("uid-" + i).withResourceVersion("1").build()).toList();
        ProcessedVersions marks = new ProcessedVersions();
        objects.forEach(object -> marks.done(object, 3));
        assertThat(objects).allMatch(moved(marks, new ProcessedVersions())::isDone);

        Failures failures = new Failures();
        IntStream.range(0, 1000).forEach(i -> failures
                .put(new Failure(0, "Node", "node-" + i, "1", 3, 0, 0, false, "", 0, null).failed("x".repeat(5000), 1,
                        i)));
        Failures arrived = moved(failures, new Failures());
        assertThat(arrived.deadLetterCount()).isEqualTo(1000);
        assertThat(arrived.deadLetters().getFirst().reason()).hasSize(601);
    }

    private <T extends StateTransfer.SlotState> T moved(T from, T to) {
        transfer("a", from).leaves(SlotSet.ALL, 7);
        StateTransfer receiver = transfer("b", to);
        receiver.inherits(SlotSet.ALL, receiver.list());
        return to;
    }
}
