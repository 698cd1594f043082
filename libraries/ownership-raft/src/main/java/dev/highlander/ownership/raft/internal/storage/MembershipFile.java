package dev.highlander.ownership.raft.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Stores a Raft group's last applied membership entry in a separate file, so that the entry survives log compaction.
 */
public final class MembershipFile {
    private MembershipFile() {}

    /** Empty if the file is missing or damaged. */
    public static Optional<LogEntryProto> read(Path log) throws IOException {
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(path(log))))
                    .filter(LogEntryProto::hasConfigurationEntry);
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** Stores a membership entry in a group's directory. */
    public static void write(Path log, LogEntryProto entry) throws IOException {
        DurableFiles.replace(path(log), entry.toByteArray());
    }

    static Path path(Path log) {
        return log.resolve(StoredLog.SEGMENTS).resolve("raft-meta.conf");
    }
}
