package dev.highlander.ownership.raft.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Several commands in one log entry. */
class BatchTest {
    private static final List<Command> WRITES = List.of(new Command.Put("a", "1", Command.Condition.NONE),
            new Command.Put("a", "2", Command.Condition.ABSENT), new Command.Remove("b", Command.Condition.NONE));

    @Test
    void batchRoundTripsFromVersionTwo() {
        byte[] batch = CommandCodec.encodeAll(WRITES, 2);

        assertThat(CommandCodec.entry(CommandCodec.logged(7, 8, batch), 2))
                .isEqualTo(new CommandCodec.Entry(7, 8, WRITES));
        assertThatThrownBy(() -> CommandCodec.decodeAll(batch, 1)).isInstanceOf(NewerVersionException.class);
        assertThatThrownBy(() -> CommandCodec.decodeAll(CommandCodec.encodeAll(WRITES, 1), 2))
                .hasMessageContaining("kind 6");
    }

    @Test
    void aBatchOfOneHasTheBytesOfVersionOne() {
        Reply reply = new Reply.Wrote(true, null);

        assertThat(CommandCodec.encodeAll(WRITES.subList(0, 1), 1)).isEqualTo(CommandCodec.encode(WRITES.getFirst()));
        assertThat(ReplyCodec.encodeAll(List.of(reply))).isEqualTo(ReplyCodec.encode(reply));
    }

    @Test
    void noRevisionIsUsedTwiceNotEvenAfterARemovalAndASnapshot() {
        GroupState state = new GroupState();
        state.apply(new Command.Announce("n", 2), entry(1));
        state.apply(new Command.Adopt(2, Set.of("n")), entry(2));

        assertThat(List.of(put(state, 3), put(state, 3), put(state, 3))).containsExactly(3L, 4L, 5L);
        state.apply(new Command.Remove("a", Command.Condition.unchangedSince(5)), entry(3));
        GroupState restored = SnapshotCodec.decode(SnapshotCodec.encode(state));

        assertThat(restored.get("a")).isNull();
        assertThat(List.of(put(restored, 4), put(restored, 20))).containsExactly(6L, 20L);
    }

    private static long put(GroupState state, long index) {
        state.apply(WRITES.getFirst(), entry(index));
        return Objects.requireNonNull(state.get("a")).revision();
    }

    private static Stamp entry(long index) {
        return new Stamp(1, index, 0, 0);
    }
}
