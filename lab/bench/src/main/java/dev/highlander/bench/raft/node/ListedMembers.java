package dev.highlander.bench.raft.node;

import dev.highlander.io.AtomicFile;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.membership.Discovery;
import dev.highlander.ownership.raft.membership.Founding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A discovery that reads one member per line from a file, standing in for a headless Service.
 *
 * @param file the member list, which is replaced atomically on each change
 * @param first the member that bootstraps the group, like a StatefulSet's pod 0
 */
public record ListedMembers(Path file, RaftMember first) implements Discovery {
    /** Replaces the file. */
    public static void write(Path file, List<RaftMember> members) throws IOException {
        AtomicFile.write(file, members.stream().map(RaftMember::toString).collect(Collectors.joining("\n")));
    }

    @Override
    public List<RaftMember> members() throws IOException {
        return Files.readAllLines(file).stream().map(RaftMember::parse).toList();
    }

    @Override
    public boolean watched() {
        return true;
    }

    @Override
    public Founding founding(String self, List<RaftMember> named) {
        return self.equals(first.id())
                ? new Founding.Allowed(Set.of(self), List.of(first))
                : new Founding.Denied(first.id() + " must bootstrap the group");
    }
}
