package dev.highlander.app.connect.registry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.blob.Blobs;
import com.google.cloud.tools.jib.image.json.BuildableManifestTemplate;
import com.google.cloud.tools.jib.image.json.ManifestListTemplate;
import com.google.cloud.tools.jib.image.json.ManifestTemplate;
import com.google.cloud.tools.jib.json.JsonTemplateMapper;
import com.google.cloud.tools.jib.registry.ManifestAndDigest;
import com.google.cloud.tools.jib.registry.RegistryClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Walks from an image's index to the configuration of one platform, and verifies each digest on the way. For one image and one thread. */
final class ImageManifests {
    /** Anybody can publish an image, and a tree takes many times the size of its text. */
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(50_000).build()).build());
    private static final Set<String> MANIFEST_TYPES = Set.of("application/vnd.oci.image.manifest.v1+json",
            "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
            "application/vnd.docker.distribution.manifest.list.v2+json");
    private static final Set<String> CONFIG_TYPES = Set.of("application/vnd.oci.image.config.v1+json",
            "application/vnd.docker.container.image.v1+json");
    private static final long LARGEST_CONFIG = 1 << 20;
    private static final int MAX_MANIFESTS = 32;

    private final RegistryClient client;
    /** By digest. Registries count requests against their rate limits. */
    private final Map<String, ManifestTemplate> manifests = new HashMap<>();

    ImageManifests(RegistryClient client) {
        this.client = client;
    }

    static void verify(ManifestAndDigest<?> pulled, String expected) throws IOException {
        if (!pulled.getDigest().toString().equals(expected)) {
            throw new IOException("it returned the manifest " + pulled.getDigest() + " instead of " + expected);
        }
    }

    /** The configuration of an image, as JSON: Jib's own model has no stop signal. */
    JsonNode config(ManifestTemplate manifest) throws IOException {
        BuildableManifestTemplate.ContentDescriptorTemplate blob = manifest instanceof BuildableManifestTemplate image
                ? image.getContainerConfiguration()
                : null;
        if (blob == null || blob.getDigest() == null) {
            throw new IOException("its manifest is not that of an OCI or Docker schema 2 image");
        }
        AtomicLong received = new AtomicLong();
        try {
            // The size in the manifest could be false.
            return JSON.readTree(Blobs.writeToByteArray(client.pullBlob(blob.getDigest(), _ -> {}, bytes -> {
                if (received.addAndGet(bytes) > LARGEST_CONFIG) {
                    throw new UncheckedIOException(new IOException("its configuration is larger than 1 MiB"));
                }
            })));
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The configuration of an index's image for Linux on this architecture. */
    Optional<JsonNode> config(ManifestTemplate index, String architecture) throws IOException, RegistryException {
        return search(index, architecture, new HashSet<>());
    }

    /** An entry may be another index, and need not name a platform (OCI image-spec, image-index.md). Then the image's configuration does. */
    private Optional<JsonNode> search(ManifestTemplate index, String architecture, Set<String> visited)
            throws IOException, RegistryException {
        for (JsonNode entry : candidates(index, architecture)) {
            String digest = entry.path("digest").asText();
            if (!visited.add(digest)) {
                continue;
            }
            ManifestTemplate child = pull(digest);
            Optional<JsonNode> found = Optional.empty();
            if (child instanceof ManifestListTemplate) {
                found = search(child, architecture, visited);
            } else if (entry.hasNonNull("platform")) {
                found = Optional.of(config(child));
            } else if (CONFIG_TYPES.contains(json(child).at("/config/mediaType").asText())) {
                found = Optional.of(config(child)).filter(config -> isFor(config, architecture));
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** The entries for this platform, then those for none. */
    private static List<JsonNode> candidates(ManifestTemplate index, String architecture) throws IOException {
        return json(index).path("manifests").valueStream()
                .filter(entry -> entry.hasNonNull("platform")
                        ? isFor(entry.path("platform"), architecture)
                        : MANIFEST_TYPES.contains(entry.path("mediaType").asText()))
                .sorted(Comparator.comparing(entry -> !entry.hasNonNull("platform"))).toList();
    }

    private ManifestTemplate pull(String digest) throws IOException, RegistryException {
        ManifestTemplate known = manifests.get(digest);
        if (known != null) {
            return known;
        }
        if (!digest.matches("sha256:[0-9a-f]{64}")) {
            throw new IOException("its index has an entry without a SHA-256 digest");
        }
        if (manifests.size() == MAX_MANIFESTS) {
            throw new IOException(
                    "its index names no image for the platform in its first " + MAX_MANIFESTS + " manifests");
        }
        ManifestAndDigest<ManifestTemplate> pulled = client.pullManifest(digest);
        verify(pulled, digest);
        manifests.put(digest, pulled.getManifest());
        return pulled.getManifest();
    }

    private static boolean isFor(JsonNode platform, String architecture) {
        return platform.path("os").asText().equals("linux")
                && platform.path("architecture").asText().equals(architecture);
    }

    private static JsonNode json(ManifestTemplate manifest) throws IOException {
        return JSON.readTree(JsonTemplateMapper.toByteArray(manifest));
    }
}
