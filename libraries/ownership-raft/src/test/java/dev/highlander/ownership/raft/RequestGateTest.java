package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.internal.storage.SyncedIndex;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;

class RequestGateTest {
    @Test
    void entriesThatAreOnlyInMemoryAreRequestedAgain() {
        AppendEntriesReplyProto success = AppendEntriesReplyProto.newBuilder().setMatchIndex(7).setNextIndex(8).build();

        AppendEntriesReplyProto limited = RequestGate.limit(success, 5);

        assertThat(limited.getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.INCONSISTENCY);
        assertThat(limited.getNextIndex()).isEqualTo(6);
        assertThat(RequestGate.limit(success, 7)).isEqualTo(success);
    }

    @Test
    void replacedEntriesDoNotCountAsSynced() {
        SyncedIndex synced = new SyncedIndex();
        synced.truncating(6, 5);
        // The old entries 6 and 7 were still waiting for the disk.
        synced.flushing(7, 5);
        assertThat(synced.get(() -> 7)).isEqualTo(5);

        synced.flushing(6, 5);
        assertThat(synced.get(() -> 6)).isEqualTo(6);
    }
}
