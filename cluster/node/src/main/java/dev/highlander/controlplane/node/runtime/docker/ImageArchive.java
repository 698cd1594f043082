package dev.highlander.controlplane.node.runtime.docker;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * An image of one layer in the form that engines load: a tar file with the layer, a configuration and a manifest. docker-java's other way,
 * the import of a file system, sends something else than it was given.
 */
final class ImageArchive {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ImageArchive() {}

    /**
     * Packs an image.
     *
     * @param name         under which the engine will know it, with a tag
     * @param architecture of its programs, in the words of Go: {@code amd64}, {@code arm64}
     * @param layer        its files, as a tar file
     */
    static byte[] of(String name, String architecture, byte[] layer) throws IOException {
        Map<String, Object> config = Map.of("architecture", architecture, "os", "linux", "config", Map.of(), "rootfs",
                Map.of("type", "layers", "diff_ids", List.of("sha256:" + digest(layer))));
        List<Object> manifest = List
                .of(Map.of("Config", "config.json", "RepoTags", List.of(name), "Layers", List.of("layer.tar")));
        return tar(Map.of("layer.tar", layer, "config.json", JSON.writeValueAsBytes(config), "manifest.json",
                JSON.writeValueAsBytes(manifest)));
    }

    /** A tar file of programs. */
    static byte[] tar(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream archive = new TarArchiveOutputStream(bytes, StandardCharsets.UTF_8.name())) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
                entry.setSize(file.getValue().length);
                entry.setMode(0755);
                archive.putArchiveEntry(entry);
                archive.write(file.getValue());
                archive.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    private static String digest(byte[] layer) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(layer));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
