package dev.highlander.image;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Credential;
import com.google.cloud.tools.jib.api.CredentialRetriever;
import com.google.cloud.tools.jib.api.DescriptorDigest;
import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.api.RegistryImage;
import com.google.cloud.tools.jib.blob.Blobs;
import com.google.cloud.tools.jib.event.EventHandlers;
import com.google.cloud.tools.jib.frontend.CredentialRetrieverFactory;
import com.google.cloud.tools.jib.http.FailoverHttpClient;
import com.google.cloud.tools.jib.image.json.ManifestTemplate;
import com.google.cloud.tools.jib.registry.RegistryClient;
import com.google.cloud.tools.jib.registry.credentials.CredentialRetrievalException;
import dev.highlander.tls.Loopback;
import java.io.IOException;
import java.nio.file.Path;
import java.security.DigestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The registry to which an image is pushed. Credentials are never sent without TLS. */
final class Registry {
    private final ImageReference image;
    private final boolean plainHttp;

    /** A manifest or an index, which Jib sends as it is. */
    private record Manifest(String mediaType, @JsonValue JsonNode json) implements ManifestTemplate {
        @Override
        public int getSchemaVersion() {
            return 2;
        }

        @Override
        public String getManifestMediaType() {
            return mediaType;
        }
    }

    /** A registry on loopback may always lack TLS. */
    Registry(ImageReference image, boolean plainHttp) {
        this.image = image;
        this.plainHttp = plainHttp || Loopback.isAuthority(image.getRegistry());
    }

    /** The target for an image of one platform. */
    Containerizer containerizer() {
        RegistryImage target = RegistryImage.named(image);
        retrievers().forEach(target::addCredentialRetriever);
        return Containerizer.to(target).setAllowInsecureRegistries(plainHttp);
    }

    /** Pushes the index after all that it refers to, so that the tag never names an incomplete one. */
    void push(ImageIndex index) throws IOException, RegistryException, CredentialRetrievalException, DigestException {
        Optional<Credential> credential = credential();
        FailoverHttpClient http = new FailoverHttpClient(plainHttp, false, _ -> {});
        try {
            RegistryClient client = RegistryClient
                    .factory(EventHandlers.NONE, image.getRegistry(), image.getRepository(), http)
                    .setCredential(credential.orElse(null)).setUserAgent("highlander").newRegistryClient();
            if (!client.doPushBearerAuth() && credential.filter(it -> !it.isOAuth2RefreshToken()).isPresent()) {
                client.configureBasicAuth();
            }
            JsonNode list = index.json(index.digest());
            for (JsonNode entry : list.path("manifests")) {
                String digest = entry.path("digest").asText();
                JsonNode manifest = index.json(digest);
                pushBlobs(client, index, manifest);
                client.pushManifest(new Manifest(entry.path("mediaType").asText(), manifest), digest);
            }
            client.pushManifest(new Manifest(ImageIndex.INDEX, list), image.getQualifier());
        } finally {
            http.shutDown();
        }
    }

    private static void pushBlobs(RegistryClient client, ImageIndex index, JsonNode manifest)
            throws IOException, RegistryException, DigestException {
        List<JsonNode> blobs = new ArrayList<>(List.of(manifest.path("config")));
        manifest.path("layers").forEach(blobs::add);
        for (JsonNode blob : blobs) {
            DescriptorDigest digest = DescriptorDigest.fromDigest(blob.path("digest").asText());
            if (client.checkBlob(digest).isEmpty()) {
                client.pushBlob(digest, Blobs.from(index.blob(digest.toString())), null, _ -> {});
            }
        }
    }

    private Optional<Credential> credential() throws CredentialRetrievalException {
        for (CredentialRetriever retriever : retrievers()) {
            Optional<Credential> credential = retriever.retrieve();
            if (credential.isPresent()) {
                return credential;
            }
        }
        return Optional.empty();
    }

    private List<CredentialRetriever> retrievers() {
        CredentialRetrieverFactory factory = CredentialRetrieverFactory.forImage(image, _ -> {});
        // Looks for credentials where Docker and Helm do. Java's user.home ignores HOME.
        Map<String, String> environment = System.getenv();
        String folder = environment.getOrDefault("DOCKER_CONFIG",
                environment.getOrDefault("HOME", System.getProperty("user.home")) + "/.docker");
        return List.of(factory.dockerConfig(Path.of(folder, "config.json")), factory.wellKnownCredentialHelpers());
    }
}
