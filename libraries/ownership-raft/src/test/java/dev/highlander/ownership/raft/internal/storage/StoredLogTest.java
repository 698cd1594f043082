package dev.highlander.ownership.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files from Ratis' own writer, after power cuts and damage. */
class StoredLogTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    @BeforeEach
    void format() throws IOException {
        read().rewrite();
        MembershipFile.write(folder,
                LogEntryProto.newBuilder().setConfigurationEntry(RaftConfigurationProto.getDefaultInstance()).build());
    }

    @Test
    void anAppendTornAtAnyByteIsNoDamage() throws IOException {
        long twoEntries = Files.size(segment("log_inprogress_0", 0, 1));
        Path file = segment("log_inprogress_0", 0, 2);
        byte[] whole = Files.readAllBytes(file);
        for (int length = (int) twoEntries; length < whole.length; length++) {
            for (int zeros : List.of(0, 1, 4096)) {
                Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, length), length + zeros));

                StoredLog stored = read();
                assertThat(stored.damage()).as("%d bytes, %d zeros", length, zeros).isEmpty();
                assertThat(stored.last().getIndex()).isEqualTo(1);
            }
        }
    }

    @Test
    void aTornAppendIsCutAndACopyKept() throws IOException {
        byte[] sound = Files.readAllBytes(segment("log_inprogress_0", 0, 1));
        Path file = segment("log_inprogress_0", 0, 2);
        byte[] torn = Arrays.copyOf(Files.readAllBytes(file), sound.length + 20);
        Files.write(file, torn);

        read().rewrite();

        assertThat(file).hasBinaryContent(sound);
        assertThat(folder.resolve("torn-log_inprogress_0-at-" + sound.length)).hasBinaryContent(torn);
    }

    @Test
    void anyFlippedBitIsDamage() throws IOException {
        Path file = segment("log_inprogress_0", 0, 1);
        byte[] whole = Files.readAllBytes(file);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] flipped = Arrays.copyOf(whole, whole.length + 1024);
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, flipped, StandardOpenOption.WRITE);

            assertThat(read().damage()).as("bit %d", bit).isNotEmpty();
        }
    }

    @Test
    void aSoundOpenSegmentIsWrittenAgain() throws IOException {
        Path file = segment("log_inprogress_0", 0, 2);
        Path cached = Files.createLink(folder.resolve("cached"), file);

        read().rewrite();

        assertThat(Files.isSameFile(file, cached)).isFalse();
        assertThat(file).hasSameBinaryContentAs(cached);
    }

    @Test
    void truncatesOnlyAfterLastSyncedEntry() throws IOException {
        Path file = segment("log_inprogress_0", 0, 2);
        assertThat(StoredLog.read(folder, OptionalLong.of(4)).damage()).containsExactly("entries 3 to 4 are missing");
        Files.write(file, new byte[]{0, 0, 0, 0, 0, 0, 7}, StandardOpenOption.APPEND);

        assertThat(StoredLog.read(folder, OptionalLong.of(2)).damage()).isEmpty();
        assertThat(StoredLog.read(folder, OptionalLong.of(3)).damage()).isNotEmpty();
        assertThat(read().damage()).isNotEmpty();
    }

    @Test
    void aGapIsDamageUnlessASnapshotCoversIt() throws IOException {
        Path old = segment("log_0-1", 0, 1);
        segment("log_inprogress_5", 5, 6);
        assertThat(read().damage()).containsExactly("entries 2 to 4 are missing");

        snapshot(4);

        assertThat(read().damage()).isEmpty();
        read().rewrite();
        assertThat(old).doesNotExist();
        assertThat(read().last().getIndex()).isEqualTo(6);
    }

    @Test
    void theReadablePartOfADamagedLogIsASoundLog() throws IOException {
        snapshot(2);
        Files.writeString(snapshot(7).path(), "damaged");
        segment("log_2-6", 2, 4);
        segment("log_inprogress_7", 7, 9);
        Files.writeString(folder.resolve("current/raft-meta"), "");
        StoredLog stored = read();
        assertThat(stored.damage()).hasSize(3);
        assertThat(stored.highestIndex()).isEqualTo(9);

        stored.rewrite();

        assertThat(read().damage()).isEmpty();
        assertThat(read().last().getIndex()).isEqualTo(4);
    }

    @Test
    void aPowerCutDuringASnapshotIsNoDamage() throws IOException {
        SnapshotFile snapshot = snapshot(4);
        Files.delete(snapshot.checksumPath());
        Files.move(folder.resolve("sm"), folder.resolve("sm.tmp20260101"));
        Files.write(folder.resolve("current/log_inprogress_5"), new byte[4096]);

        assertThat(read().damage()).isEmpty();
        read().rewrite();
        assertThat(read().last().getIndex()).isEqualTo(4);
        assertThat(snapshot.checksumPath()).isNotEmptyFile();
    }

    private StoredLog read() throws IOException {
        return StoredLog.read(folder, OptionalLong.empty());
    }

    private SnapshotFile snapshot(long index) throws IOException {
        SnapshotFile snapshot = SnapshotFile.of(folder, TermIndex.valueOf(1, index));
        snapshot.write(SnapshotCodec.encode(new GroupState()));
        return snapshot;
    }

    private Path segment(String name, long first, long last) throws IOException {
        Path file = folder.resolve("current").resolve(name);
        try (var out = new SegmentedRaftLogOutputStream(file.toFile(), false, 65_536, 4096,
                ByteBuffer.allocateDirect(4096))) {
            for (long index = first; index <= last; index++) {
                out.write(LogEntryProto.newBuilder().setTerm(1).setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFromUtf8("x".repeat(130))))
                        .build());
            }
        }
        return file;
    }
}
