package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Writes a {@code .tar.gz} whose entries belong to root and are readable by everybody, whatever the umask was. */
final class TarGz implements AutoCloseable {
    static final int PROGRAM = 0755;
    static final int FILE = 0644;
    /** For entries that are no copy of a file; as {@code project.build.outputTimestamp}. */
    private static final FileTime FIXED_TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private final TarArchiveOutputStream tar;
    private final Set<String> folders = new HashSet<>();

    TarGz(Path file) throws IOException {
        tar = new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(file), 1 << 16), "UTF-8");
        // dpkg does not read POSIX headers.
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
    }

    /** Adds all files below a folder. They keep their times, by which a JVM recognizes the jars of its start-up cache. */
    void addAll(String name, Path folder) throws IOException {
        for (Path file : Folders.files(folder)) {
            add(name + "/" + folder.relativize(file), file);
        }
    }

    void add(String name, Path file) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(Files.size(file));
        begin(entry, Files.isExecutable(file) ? PROGRAM : FILE, Files.getLastModifiedTime(file));
        Files.copy(file, tar);
        tar.closeArchiveEntry();
    }

    void add(String name, byte[] content, int mode) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        begin(entry, mode, FIXED_TIME);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    void link(String name, String target) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
        entry.setLinkName(target);
        begin(entry, 0777, FIXED_TIME);
        tar.closeArchiveEntry();
    }

    /** Writes the header, after those of the folders above it: dpkg creates no folder by itself. */
    private void begin(TarArchiveEntry entry, int mode, FileTime modified) throws IOException {
        String name = entry.getName();
        String parent = name.substring(0, name.lastIndexOf('/', name.length() - 2) + 1);
        if (!parent.isEmpty() && folders.add(parent)) {
            begin(new TarArchiveEntry(parent), PROGRAM, FIXED_TIME);
            tar.closeArchiveEntry();
        }
        entry.setMode(mode);
        entry.setNames("root", "root");
        entry.setModTime(FileTime.from(modified.toInstant().truncatedTo(ChronoUnit.SECONDS)));
        tar.putArchiveEntry(entry);
    }

    @Override
    public void close() throws IOException {
        tar.close();
    }
}
