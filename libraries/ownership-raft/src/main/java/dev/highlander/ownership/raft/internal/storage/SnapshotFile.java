package dev.highlander.ownership.raft.internal.storage;

import dev.highlander.ownership.raft.state.NewerVersionException;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/**
 * A snapshot, with its checksum in a file beside it.
 *
 * @param last the last entry that it includes
 */
public record SnapshotFile(Path path, TermIndex last) {
    /** The snapshot up to an entry, in a group's directory. */
    public static SnapshotFile of(Path log, TermIndex last) {
        return new SnapshotFile(log.resolve(StoredLog.SNAPSHOTS)
                .resolve(SimpleStateMachineStorage.getSnapshotFileName(last.getTerm(), last.getIndex())), last);
    }

    /** A group's snapshots, the newest first. */
    static List<SnapshotFile> list(Path log) throws IOException {
        return DurableFiles.list(log.resolve(StoredLog.SNAPSHOTS)).stream()
                .filter(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(file.toFile().getName()).matches())
                .map(file -> new SnapshotFile(file,
                        SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile())))
                .sorted(Comparator.comparingLong(snapshot -> -snapshot.last().getIndex())).toList();
    }

    /** Writes the snapshot, then its checksum. */
    public SingleFileSnapshotInfo write(byte[] state) throws IOException {
        DurableFiles.replace(path, state);
        DurableFiles.replace(checksumPath(), checksumLine(state));
        return new SingleFileSnapshotInfo(new FileInfo(path, MD5FileUtil.readStoredMd5ForFile(path.toFile())), last);
    }

    /** A snapshot whose checksum was never written is intact if it can be decoded. */
    boolean isIntact() throws IOException {
        byte[] state = Files.readAllBytes(path);
        if (hasChecksum()) {
            return Arrays.equals(Files.readAllBytes(checksumPath()), checksumLine(state));
        }
        try {
            SnapshotCodec.decode(state);
            return true;
        } catch (IllegalArgumentException e) {
            return e instanceof NewerVersionException;
        }
    }

    /** Ratis ignores all snapshots if one has an empty checksum file. */
    void completeChecksum() throws IOException {
        if (!hasChecksum()) {
            DurableFiles.replace(checksumPath(), checksumLine(Files.readAllBytes(path)));
        }
    }

    Path checksumPath() {
        return MD5FileUtil.getDigestFileForFile(path.toFile()).toPath();
    }

    private boolean hasChecksum() throws IOException {
        return Files.exists(checksumPath()) && Files.size(checksumPath()) > 0;
    }

    private byte[] checksumLine(byte[] state) {
        return (HexFormat.of().formatHex(MD5FileUtil.newMD5().digest(state)) + " *" + path.getFileName() + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }
}
