package dev.highlander.controlplane.node.runtime.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds an image's registry credentials in {@code kubernetes.io/dockerconfigjson} Secrets. Pure. */
final class RegistryCredentials {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HUB = "docker.io";

    private RegistryCredentials() {}

    /** Returns the first credentials for the image's registry, skipping Secrets that are not valid JSON. */
    static Optional<AuthConfig> of(String image, List<String> secrets) {
        String registry = registry(image);
        for (String secret : secrets) {
            JsonNode all;
            try {
                all = JSON.readTree(secret).path("auths");
            } catch (IOException _) {
                continue;
            }
            for (Map.Entry<String, JsonNode> entry : all.properties()) {
                if (host(entry.getKey()).equals(registry)) {
                    return Optional.of(credentials(entry.getKey(), entry.getValue()));
                }
            }
        }
        return Optional.empty();
    }

    /** The registry of an image: its first part, if that looks like a host. */
    static String registry(String image) {
        int slash = image.indexOf('/');
        String first = slash < 0 ? "" : image.substring(0, slash);
        return first.contains(".") || first.contains(":") || first.equals("localhost") ? first : HUB;
    }

    private static String host(String key) {
        String plain = key.replaceFirst("^https?://", "");
        int slash = plain.indexOf('/');
        String host = slash < 0 ? plain : plain.substring(0, slash);
        // Most files use Docker Hub's legacy name.
        return host.equals("index.docker.io") || host.equals("registry-1.docker.io") ? HUB : host;
    }

    private static AuthConfig credentials(String registry, JsonNode entry) {
        String user = entry.path("username").asText();
        String password = entry.path("password").asText();
        if (user.isEmpty() && entry.has("auth")) {
            String both = new String(Base64.getDecoder().decode(entry.path("auth").asText()), StandardCharsets.UTF_8);
            int colon = both.indexOf(':');
            user = colon < 0 ? both : both.substring(0, colon);
            password = colon < 0 ? "" : both.substring(colon + 1);
        }
        return new AuthConfig().withRegistryAddress(registry).withUsername(user).withPassword(password);
    }
}
