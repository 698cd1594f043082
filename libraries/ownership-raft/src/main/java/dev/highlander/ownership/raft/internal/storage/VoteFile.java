package dev.highlander.ownership.raft.internal.storage;

import dev.highlander.ownership.raft.internal.RatisFields;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Stores a member's current term and vote. It replaces Ratis' own class, which silently empties the file on a full
 * disk.
 */
public final class VoteFile implements RaftStorageMetadataFile {
    private final Path log;
    private final Runnable beforeVote;
    private final Consumer<IOException> onFailure;
    // Guarded by this.
    private RaftStorageMetadata stored;

    private VoteFile(Path log, Runnable beforeVote, Consumer<IOException> onFailure) throws IOException {
        this.log = log;
        this.beforeVote = beforeVote;
        this.onFailure = onFailure;
        this.stored = read(log).orElseThrow(() -> new IOException(path(log) + " has no term and vote"));
    }

    /** Makes Ratis store its votes through this class. Ratis 3.3.0 has no call for that, hence the reflection. */
    public static void install(RaftStorage storage, Runnable beforeVote, Consumer<IOException> onFailure)
            throws IOException {
        @SuppressWarnings("unchecked")
        var reference = (AtomicReference<Object>) RatisFields.get(RatisFields.get(storage, "metaFile"), "ref");
        reference.set(new VoteFile(storage.getStorageDir().getRoot().toPath(), beforeVote, onFailure));
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return stored;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        beforeVote.run();
        if (vote.equals(stored)) {
            return;
        }
        try {
            write(log, vote);
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        }
        stored = vote;
    }

    /** Empty if the file is missing or damaged. */
    static Optional<RaftStorageMetadata> read(Path log) throws IOException {
        Properties fields = new Properties();
        try (InputStream in = Files.newInputStream(path(log))) {
            fields.load(in);
            long term = Long.parseLong(fields.getProperty("term", ""));
            return Optional.ofNullable(fields.getProperty("votedFor"))
                    .map(id -> RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(id)));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Stores a term and vote in a group's directory. */
    public static void write(Path log, RaftStorageMetadata vote) throws IOException {
        String text = "term=" + vote.getTerm() + "\nvotedFor=" + vote.getVotedFor() + "\n";
        DurableFiles.replace(path(log), text.getBytes(StandardCharsets.UTF_8));
    }

    private static Path path(Path log) {
        return log.resolve(StoredLog.SEGMENTS).resolve("raft-meta");
    }
}
