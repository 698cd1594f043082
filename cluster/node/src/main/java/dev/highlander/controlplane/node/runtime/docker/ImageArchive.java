package dev.highlander.controlplane.node.runtime.docker;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.io.Hashes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Builds a single-layer image in the {@code docker load} format: a tar file with the layer, a config and a manifest.
 * docker-java's file system import is not used, because it alters the data.
 */
final class ImageArchive {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ImageArchive() {}

    /**
     * Builds the archive.
     *
     * @param name the image's name and tag
     * @param architecture a GOARCH name, such as {@code amd64}
     * @param layer the layer as a tar file
     */
    static byte[] of(String name, String architecture, byte[] layer) throws IOException {
        Map<String, Object> config = Map.of("architecture", architecture, "os", "linux", "config", Map.of(), "rootfs",
                Map.of("type", "layers", "diff_ids", List.of("sha256:" + digest(layer))));
        List<Object> manifest = List
                .of(Map.of("Config", "config.json", "RepoTags", List.of(name), "Layers", List.of("layer.tar")));
        return tar(Map.of("layer.tar", layer, "config.json", JSON.writeValueAsBytes(config), "manifest.json",
                JSON.writeValueAsBytes(manifest)));
    }

    /** Builds a tar file in which all entries are executable. */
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
        return HexFormat.of().formatHex(Hashes.sha256(layer));
    }
}
