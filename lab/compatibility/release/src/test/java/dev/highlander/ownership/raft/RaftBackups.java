package dev.highlander.ownership.raft;

import java.io.IOException;
import java.nio.file.Path;

/** Reads a backup without restoring it, which would first connect to the addresses of its members. */
public final class RaftBackups {
    private RaftBackups() {}

    /** The revision of its replicated map. Fails unless the checksum holds and the whole state can be decoded. */
    public static long revision(Path file) throws IOException {
        return BackupFile.read(file).state().revision();
    }
}
