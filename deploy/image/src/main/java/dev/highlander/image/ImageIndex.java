package dev.highlander.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.cloud.tools.jib.api.ImageReference;
import dev.highlander.io.FileTree;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.SortedMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * The images of several platforms under one OCI index. Jib cannot make one whose platforms have different layers.
 *
 * @param layout a folder as in opencontainers/image-spec, image-layout.md
 * @param digest the digest of the index, which is one of the folder's blobs
 */
record ImageIndex(Path layout, String digest) {
    static final String INDEX = "application/vnd.oci.image.index.v1+json";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BLOBS = "blobs/sha256/";

    /**
     * Joins images in a folder, which it empties first.
     *
     * @param images OCI archives of one image each, by architecture
     */
    static ImageIndex of(SortedMap<String, Path> images, Path layout) throws IOException {
        FileTree.delete(layout);
        Files.createDirectories(layout.resolve(BLOBS));
        ObjectNode index = emptyIndex();
        for (Map.Entry<String, Path> image : images.entrySet()) {
            unpack(image.getValue(), layout);
            ObjectNode manifest = (ObjectNode) JSON.readTree(layout.resolve("index.json").toFile()).at("/manifests/0");
            manifest.remove("annotations");
            manifest.putObject("platform").put("architecture", image.getKey()).put("os", "linux");
            index.withArray("manifests").add(manifest);
        }
        Path file = Files.write(layout.resolve("index.json"), JSON.writeValueAsBytes(index));
        String sum = Checksums.sha256(file);
        Files.move(file, layout.resolve(BLOBS + sum));
        return new ImageIndex(layout, "sha256:" + sum);
    }

    Path blob(String blobDigest) {
        return layout.resolve("blobs").resolve(blobDigest.replace(':', '/'));
    }

    JsonNode json(String blobDigest) throws IOException {
        return JSON.readTree(blob(blobDigest).toFile());
    }

    /** Writes an OCI archive in which the index has a name. */
    void write(Path file, ImageReference name) throws IOException {
        ObjectNode names = emptyIndex();
        String registry = name.getRegistry().equals("registry-1.docker.io") ? "docker.io" : name.getRegistry();
        String tag = name.getTag().orElse("latest");
        names.withArray("manifests").addObject().put("mediaType", INDEX).put("digest", digest)
                .put("size", Files.size(blob(digest))).putObject("annotations")
                .put("io.containerd.image.name", registry + "/" + name.getRepository() + ":" + tag)
                .put("org.opencontainers.image.ref.name", tag);
        Files.write(layout.resolve("index.json"), JSON.writeValueAsBytes(names));
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(
                new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (Path each : Folders.files(layout)) {
                TarArchiveEntry entry = new TarArchiveEntry(layout.relativize(each).toString());
                entry.setSize(Files.size(each));
                entry.setModTime(0);
                tar.putArchiveEntry(entry);
                Files.copy(each, tar);
                tar.closeArchiveEntry();
            }
        }
    }

    private static ObjectNode emptyIndex() {
        return JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", INDEX);
    }

    private static void unpack(Path archive, Path layout) throws IOException {
        try (TarArchiveInputStream tar = new TarArchiveInputStream(
                new BufferedInputStream(Files.newInputStream(archive)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                Files.copy(tar, entry.resolveIn(layout), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
