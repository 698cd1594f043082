package dev.highlander.controlplane.store.backup;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.format.Decoder;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.tree.EntryTree;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * A backup: a ZIP file of {@code manifest} (format, revision, digest, names of the keys), {@code keys/NAME}, {@code objects/N} (entries in the encoding of
 * snapshots) and an empty {@code end}.
 *
 * @param root all objects
 * @param keys the cluster's keys and certificates in PEM, by the names of their files
 */
public record Backup(Root root, Map<String, String> keys) {
    private static final int FORMAT = 1;
    private static final int PART_BYTES = 1 << 20;
    private static final Pattern KEY_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");
    private static final String KEYS = "keys/";

    public Backup {
        keys = Map.copyOf(keys);
    }

    /** Whether the name is valid for a key file in a backup. */
    public static boolean isKeyName(String name) {
        return KEY_NAME.matcher(name).matches();
    }

    /** Writes the backup durably, with owner-only permissions. An existing file is replaced atomically. */
    public void write(Path file) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        // Temporary files are created with owner-only permissions.
        Path unfinished = Files.createTempFile(folder, ".backup-", ".tmp");
        try {
            try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
                    ZipOutputStream zip = new ZipOutputStream(
                            new BufferedOutputStream(Channels.newOutputStream(channel)))) {
                write(zip);
                zip.finish();
                zip.flush();
                channel.force(true);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel directory = FileChannel.open(folder, StandardOpenOption.READ)) {
                directory.force(true);
            }
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private void write(ZipOutputStream zip) throws IOException {
        put(zip, "manifest", "format=%s%nencoding=%s%nrevision=%s%ndigest=%s%nkeys=%s%n"
                .formatted(FORMAT, Encoder.VERSION, root.revision(), Contents.whole(root).digest(),
                        new TreeMap<>(keys).keySet())
                .getBytes(StandardCharsets.US_ASCII));
        for (Map.Entry<String, String> key : new TreeMap<>(keys).entrySet()) {
            put(zip, KEYS + key.getKey(), key.getValue().getBytes(StandardCharsets.UTF_8));
        }
        Encoder encoder = new Encoder();
        encoder.reset(0);
        int left = root.tree().size();
        int part = 0;
        for (Entry entry : root.tree().slice(0, root.tree().size())) {
            encoder.entry(entry);
            if (--left == 0 || encoder.size() >= PART_BYTES) {
                byte[] bytes = new byte[encoder.size()];
                encoder.written().get(bytes);
                encoder.reset(0);
                put(zip, "objects/" + part++, bytes);
            }
        }
        put(zip, "end", new byte[0]);
    }

    private static void put(ZipOutputStream zip, String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
        zip.closeEntry();
    }

    /**
     * Reads and verifies a backup.
     *
     * @throws StoreException if the file is not a backup, is corrupt, or has a newer format
     * @throws IOException if it cannot be opened
     */
    public static Backup read(Path file) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            try {
                return read(zip, file.toString());
            } catch (IOException | IllegalArgumentException | BufferUnderflowException e) {
                throw new StoreException(file + " is damaged (" + e.getMessage() + "); use another backup", e);
            }
        }
    }

    private static Backup read(ZipInputStream zip, String path) throws IOException {
        ZipEntry part = zip.getNextEntry();
        if (part == null || !part.getName().equals("manifest")) {
            throw new StoreException(path + " is not a backup; expected a file written by highlander store backup");
        }
        Properties manifest = new Properties();
        manifest.load(zip);
        if (!Integer.toString(FORMAT).equals(manifest.getProperty("format"))) {
            throw new StoreException(path + " has format " + manifest.getProperty("format") + ", expected " + FORMAT
                    + "; use the Highlander that wrote it");
        }
        Decoder decoder = Decoder.of(Integer.parseInt(manifest.getProperty("encoding")), path);
        Map<String, String> keys = new TreeMap<>();
        List<Entry> entries = new ArrayList<>();
        while ((part = zip.getNextEntry()) != null && !part.getName().equals("end")) {
            String name = part.getName();
            byte[] content = zip.readAllBytes();
            if (name.startsWith(KEYS) && isKeyName(name.substring(KEYS.length()))) {
                keys.put(name.substring(KEYS.length()), new String(content, StandardCharsets.UTF_8));
            } else if (name.startsWith("objects/")) {
                for (ByteBuffer buffer = ByteBuffer.wrap(content); buffer.hasRemaining();) {
                    entries.add(decoder.entry(buffer));
                }
            } else {
                throw new IOException("it has an unknown part");
            }
        }
        if (part == null) {
            throw new IOException("it ends early");
        }
        Root root = new Root(new Revision(Long.parseLong(manifest.getProperty("revision"))),
                EntryTree.of(entries.iterator()), entries.stream().mapToLong(entry -> entry.document().size()).sum());
        if (!Contents.whole(root).digest().equals(manifest.getProperty("digest"))
                || !keys.keySet().toString().equals(manifest.getProperty("keys"))) {
            throw new IOException("its contents do not match its manifest");
        }
        return new Backup(root, keys);
    }

    /** Omits the key material. */
    @Override
    public String toString() {
        return "Backup[" + root + ", keys=" + keys.keySet() + "]";
    }
}
