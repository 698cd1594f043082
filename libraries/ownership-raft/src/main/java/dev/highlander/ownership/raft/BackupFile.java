package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.storage.DurableFiles;
import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A backup of one group: a format line, then the group's name, its members, the last term and index, a snapshot, and
 * the CRC-32C of those.
 *
 * @param members the group's members at the time of the backup
 * @param last the last entry that the state includes
 */
record BackupFile(String group, List<RaftMember> members, TermIndex last, GroupState state) {
    /** The read request that a member answers with {@link #capture}. */
    static final Message REQUEST = Message.valueOf("backup");
    private static final byte[] FORMAT = "highlander raft backup 1\n".getBytes(StandardCharsets.US_ASCII);

    /** The part of the file that comes from a member. */
    static byte[] capture(TermIndex last, GroupState state) {
        byte[] snapshot = SnapshotCodec.encode(state);
        return ByteBuffer.allocate(2 * Long.BYTES + snapshot.length).putLong(last.getTerm()).putLong(last.getIndex())
                .put(snapshot).array();
    }

    /** Writes the file, and reads it back. */
    static BackupFile write(Path file, String group, List<RaftMember> members, byte[] captured) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " is not a regular file");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(FORMAT);
        CRC32C checksum = new CRC32C();
        DataOutputStream out = new DataOutputStream(new CheckedOutputStream(bytes, checksum));
        out.writeUTF(group);
        out.writeUTF(members.stream().map(RaftMember::toString).collect(Collectors.joining(",")));
        out.write(captured);
        out.writeInt((int) checksum.getValue());
        DurableFiles.replace(file, bytes.toByteArray(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return read(file);
    }

    static BackupFile read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            if (!Arrays.equals(in.readNBytes(FORMAT.length), FORMAT)) {
                throw new IOException(
                        file + ": expected a file of \"highlander raft backup\", from this release or an older one");
            }
            bytes = in.readAllBytes();
        }
        int length = Math.max(0, bytes.length - Integer.BYTES);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        if (length == 0 || ByteBuffer.wrap(bytes).getInt(length) != (int) checksum.getValue()) {
            throw new IOException(file + " is damaged or incomplete; use another backup");
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length))) {
            return new BackupFile(in.readUTF(), Stream.of(in.readUTF().split(",", -1)).map(RaftMember::parse).toList(),
                    TermIndex.valueOf(in.readLong(), in.readLong()), SnapshotCodec.decode(in.readAllBytes()));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }
}
