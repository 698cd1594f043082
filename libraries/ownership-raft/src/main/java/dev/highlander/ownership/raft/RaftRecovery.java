package dev.highlander.ownership.raft;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.raft.internal.storage.LogLock;
import dev.highlander.ownership.raft.internal.storage.MembershipFile;
import dev.highlander.ownership.raft.internal.storage.StoredLog;
import dev.highlander.ownership.raft.internal.storage.VoteFile;
import dev.highlander.ownership.raft.membership.Origin;
import java.io.IOException;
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

    private RaftRecovery() {}

    /**
     * Moves a group's damaged or unusable log aside. At its next start the node rejoins the others, which need a quorum to remove
     * its old membership.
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
     * Makes a node the only member, after a quorum is lost for good. Entries that only the others had are lost, and uncommitted
     * ones may be applied. Never start another node with its old log afterwards: {@link #forget} each, or there could be two
     * leaders. Of a damaged log the readable part is kept, and what is dropped is logged.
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
     * Like {@link #alone(Path, String, RaftMember)}, for a group without a fence: the lost entries may have granted epochs.
     *
     * @param above every later grant has a higher epoch
     * @return what was damaged and what was dropped, as lines for the operator; empty if the log was sound
     */
    public static List<String> alone(Path folder, String group, RaftMember self, Epoch above) throws IOException {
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

    /** The newest membership counts, so this one is placed behind the log's end. No epoch is below the term that grants it. */
    private static void makeOnlyMember(Path log, RaftMember self, TermIndex last, long term) throws IOException {
        VoteFile.write(log, RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(self.id())));
        MembershipFile.write(log, LogEntryProto.newBuilder().setTerm(last.getTerm()).setIndex(last.getIndex() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(RatisSettings.peer(self).getRaftPeerProto()))
                .build());
    }
}
