package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateTransferTest {
    private final TestCluster cluster = TestCluster.start();
    private final Memory old = new Memory();
    private final Memory next = new Memory();

    @AfterEach
    void end() {
        cluster.close();
    }

    /** Gives its state up once, as a real one does. */
    private static final class Memory implements StateTransfer.Memory {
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

    private StateTransfer transfer(String shard, Memory memory) {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName("c").withNamespace("default").withUid("u").build());
        return new StateTransfer(cluster.client(), new Identity("default", "c", shard, "", ""), config, "state",
                memory);
    }

    private static SlotSet slots(int from, int to) {
        return SlotSet.of(IntStream.range(from, to));
    }

    @Test
    void aWholeMebibyteGoesAlongAndNothingStaysBehind() {
        byte[] state = new byte[1 << 20];
        new Random(1).nextBytes(state);
        old.state = state;
        transfer("a", old).leaves(slots(0, 100), 7);
        transfer("b", next).inherits(slots(0, 100));
        assertThat(next.state).isEqualTo(state);
        assertThat(cluster.client().configMaps().inNamespace("default").list().getItems()).isEmpty();
    }

    @Test
    void twoThatInheritFromOneGetWhatIsTheirs() {
        StateTransfer from = transfer("a", old);
        old.state = new byte[]{1};
        from.leaves(slots(0, 100), 7);
        old.state = new byte[]{2};
        from.leaves(slots(100, 200), 7);
        transfer("b", next).inherits(slots(100, 200));
        assertThat(next.state).containsExactly(2);
        assertThat(next.adopted).containsExactly(slots(100, 200));
    }

    @Test
    void aMoveThatIsCalledOffBringsTheStateBack() {
        StateTransfer transfer = transfer("a", old);
        old.state = new byte[]{5};
        transfer.leaves(slots(0, 100), 7);
        transfer.inherits(slots(0, 100));
        assertThat(old.state).containsExactly(5);
    }
}
