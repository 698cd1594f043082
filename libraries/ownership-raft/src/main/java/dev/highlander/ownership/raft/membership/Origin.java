package dev.highlander.ownership.raft.membership;

import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.internal.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records whether this node bootstrapped a group or joined it. The file is stored next to the log and written before
 * it. A node with neither goes through {@link Admission}.
 *
 * @param group the group's name
 * @param members the initial members; empty if this node joined an existing group
 */
public record Origin(String group, List<RaftMember> members) {
    private static final String BEGUN = "begun by ";
    private static final String JOINED = "joined";

    public Origin {
        members = List.copyOf(members);
    }

    /** Returns the origin of a node that joined an existing group. */
    public static Origin joined(String group) {
        return new Origin(group, List.of());
    }

    /** Returns whether this node joined an existing group. */
    public boolean isJoined() {
        return members.isEmpty();
    }

    /**
     * Reads the origin file.
     *
     * @param folder the node's data directory
     * @param id the group's id
     * @return null if the file does not exist
     * @throws IOException if the file is unreadable or malformed
     */
    public static @Nullable Origin read(Path folder, UUID id) throws IOException {
        Path file = file(folder, id);
        if (!Files.exists(file)) {
            return null;
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.size() < 2) {
            throw damaged(file);
        }
        String how = lines.get(1);
        if (how.equals(JOINED)) {
            return joined(lines.get(0));
        }
        if (!how.startsWith(BEGUN)) {
            throw damaged(file);
        }
        List<RaftMember> members = new ArrayList<>();
        try {
            for (String member : how.substring(BEGUN.length()).split(",", -1)) {
                members.add(RaftMember.parse(member));
            }
        } catch (IllegalArgumentException e) {
            IOException failure = damaged(file);
            failure.initCause(e);
            throw failure;
        }
        return new Origin(lines.get(0), members);
    }

    /** Writes the origin file atomically and durably. */
    public void write(Path folder, UUID id) throws IOException {
        String how = isJoined()
                ? JOINED
                : BEGUN + String.join(",", members.stream().map(RaftMember::toString).toList());
        DurableFiles.replace(file(folder, id), (group + "\n" + how + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the origin file exists. */
    public static boolean exists(Path folder, UUID id) {
        return Files.exists(file(folder, id));
    }

    /** Deletes the origin file, without which the node does not open the log. */
    public static void forget(Path folder, UUID id) throws IOException {
        Files.deleteIfExists(file(folder, id));
    }

    private static Path file(Path folder, UUID id) {
        return folder.resolve(id + ".origin");
    }

    private static IOException damaged(Path file) {
        return new IOException(
                file + ": expected the group's name and 'joined' or 'begun by ID=HOST:PORT,…'; delete it with the log beside it"
                        + " to join again, see 'highlander raft recover'");
    }
}
