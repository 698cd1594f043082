package dev.highlander.ownership.raft;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.raft.internal.storage.LogLock;
import dev.highlander.ownership.raft.internal.storage.MembershipFile;
import dev.highlander.ownership.raft.internal.storage.SnapshotFile;
import dev.highlander.ownership.raft.internal.storage.StoredLog;
import dev.highlander.ownership.raft.internal.storage.VoteFile;
import dev.highlander.ownership.raft.membership.Origin;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disaster recovery on the log of a stopped node, for a group that cannot recover by itself. Each operation breaks an
 * assumption of Raft, so read its description first.
 */
public final class RaftRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(RaftRecovery.class);
    /** How far a restore advances the map's revisions, so that a conditional write cannot match one from after the backup. */
    private static final long REVISION_GAP = 1_000_000_000_000L;
    private static final long HIGHEST_EPOCH = Long.MAX_VALUE / 2;
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private RaftRecovery() {}

    /**
     * Moves a group's damaged or unusable log aside. At its next start the node rejoins the others, which need a quorum
     * to remove its old membership.
     *
     * @param folder the node's data directory
     * @param group the group's name
     * @return the old log's new location
     * @throws IOException if the node is running, or has no log of that group
     */
    public static Path forget(Path folder, String group) throws IOException {
        UUID id = RatisSettings.groupId(group).getUuid();
        Path log = folder.resolve(id.toString());
        if (Origin.exists(folder, id) || Files.isDirectory(log)) {
            LogLock lock = LogLock.acquire(log);
            try (lock) {
                Path aside = LogFolders.setAside(log, true);
                Origin.forget(folder, id);
                return aside;
            }
        }
        throw new IOException(
                folder + ": no log of group " + group + " here; expected a node's directory, as in raft.dataDir");
    }

    /**
     * Makes a node the only member, after a quorum is lost for good. Entries that only the others had are lost, and
     * uncommitted ones may be applied. Never start another node with its old log afterwards: {@link #forget} each, or
     * there could be two leaders. Of a damaged log the readable part is kept, and what is dropped is logged.
     *
     * @param folder the node's data directory
     * @param group the group's name
     * @param self the node's id and advertised address
     * @throws IOException if the node is running, or its log cannot be read
     */
    public static void alone(Path folder, String group, RaftMember self) throws IOException {
        alone(folder, group, self, Epoch.NONE)
                .forEach(loss -> LOG.warn("group={} event=raft-log-salvaged detail=\"{}\"", group, loss));
    }

    /**
     * Like {@link #alone(Path, String, RaftMember)}, for a group without a fence: the lost entries may have granted
     * epochs.
     *
     * @param above every later grant has a higher epoch
     * @return what was damaged and what was dropped, as lines for the operator; empty if the log was sound
     */
    public static List<String> alone(Path folder, String group, RaftMember self, Epoch above) throws IOException {
        requireRoomAbove(above);
        UUID id = RatisSettings.groupId(group).getUuid();
        Path log = StorageFolder.make(folder).resolve(id.toString());
        LogLock lock = LogLock.acquire(log);
        try (lock) {
            StoredLog stored = StoredLog.read(log, OptionalLong.empty());
            long last = stored.last().getIndex();
            List<String> report = new ArrayList<>(stored.damage());
            if (!report.isEmpty()) {
                report.add((last < 0 ? "kept no entry" : "kept everything up to entry " + last) + "; dropped "
                        + (stored.highestIndex() > last
                                ? "entries " + (last + 1) + " to at least " + stored.highestIndex()
                                : "any later entries in the damaged files"));
                report.add("the files as they were are in " + LogFolders.copyAside(log));
            }
            stored.rewrite();
            makeOnlyMember(log, self, stored.last(), Math.max(stored.term(), above.value()));
            new Origin(group, List.of(self)).write(folder, id);
            return report;
        }
    }

    /**
     * Starts a group again from a {@linkplain RaftAdmin#backup backup}, with one member and all leases free. The others
     * join it with empty logs. Never start one with its old log afterwards: {@link #forget} each, or there could be two
     * leaders.
     *
     * @param folder the node's data directory, without a log of the group
     * @param self the node's id and advertised address
     * @param above at least the highest epoch that the group has granted, also after the backup; every later grant has
     *     a higher one
     * @throws IOException if the backup is damaged or of another group, the directory has a log, or an old member
     *     accepts connections
     */
    public static void restore(Path backup, Path folder, String group, RaftMember self, Epoch above)
            throws IOException {
        requireRoomAbove(above);
        BackupFile saved = BackupFile.read(backup);
        if (!saved.group().equals(group)) {
            throw new IOException(backup + " is a backup of group " + saved.group() + ", expected " + group);
        }
        List<RaftMember> running = saved.members().stream().filter(RaftRecovery::acceptsConnections).toList();
        if (!running.isEmpty()) {
            throw new IOException(
                    "old members are still running: " + running + "; stop them first, or there would be two leaders");
        }
        UUID id = RatisSettings.groupId(group).getUuid();
        Path log = StorageFolder.make(folder).resolve(id.toString());
        LogLock lock = LogLock.acquire(log);
        try (lock) {
            if (Files.exists(log) || Origin.exists(folder, id)) {
                throw new IOException(folder + " already has a log of group " + group
                        + "; move it aside with: highlander raft recover --forget --data-dir " + folder + " --group "
                        + group);
            }
            saved.state().revokeLeases();
            TermIndex last = TermIndex.valueOf(Math.max(saved.last().getTerm(), above.value()),
                    Math.max(saved.last().getIndex(), saved.state().revision()) + REVISION_GAP);
            StoredLog.read(log, OptionalLong.empty()).rewrite();
            SnapshotFile.of(log, last).write(SnapshotCodec.encode(saved.state()));
            makeOnlyMember(log, self, last, last.getTerm());
            // Last, so that no node starts from half a restore.
            new Origin(group, List.of(self)).write(folder, id);
        }
    }

    private static void requireRoomAbove(Epoch epoch) {
        if (epoch.value() > HIGHEST_EPOCH) {
            throw new IllegalArgumentException("epoch " + epoch + ": expected at most " + HIGHEST_EPOCH);
        }
    }

    private static boolean acceptsConnections(RaftMember member) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            LOG.debug("event=raft-old-member-unreachable member={}", member, e);
            return false;
        }
    }

    /**
     * Stores a single-member configuration with an index past the log's end, because the latest configuration wins. The
     * term is a lower bound for all later epochs.
     */
    private static void makeOnlyMember(Path log, RaftMember self, TermIndex last, long term) throws IOException {
        VoteFile.write(log, RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(self.id())));
        MembershipFile.write(log, LogEntryProto.newBuilder().setTerm(last.getTerm()).setIndex(last.getIndex() + 1)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addPeers(RatisSettings.peer(self).getRaftPeerProto()))
                .build());
    }
}
