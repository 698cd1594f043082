package dev.highlander.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** The guard's jar, which contains the gate, and is therefore the only one of ours that differs between platforms. */
final class GuardJar {
    static final String GATE = "dev/highlander/guard/internal/highlander-gate";

    private GuardJar() {}

    /**
     * Writes a copy with another gate. Its modification time is the later of the two files', because start-up caches
     * identify a jar by that time.
     */
    static void copyWithGate(Path jar, Path gate, Path copy) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
            if (in.getEntry(GATE) == null) {
                throw new IOException(jar + " has no " + GATE + "; run `mvn clean`, and try again");
            }
            for (ZipEntry entry : in.stream().toList()) {
                ZipEntry next = new ZipEntry(entry.getName());
                next.setTime(entry.getTime());
                out.putNextEntry(next);
                try (InputStream content = entry.getName().equals(GATE)
                        ? Files.newInputStream(gate)
                        : in.getInputStream(entry)) {
                    content.transferTo(out);
                }
            }
        }
        Files.setLastModifiedTime(copy,
                Collections.max(List.of(Files.getLastModifiedTime(jar), Files.getLastModifiedTime(gate))));
    }
}
