package dev.highlander.app.connect.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.cloud.tools.jib.api.Credential;
import com.google.cloud.tools.jib.registry.RegistryAliasGroup;
import com.google.cloud.tools.jib.registry.credentials.CredentialRetrievalException;
import com.google.cloud.tools.jib.registry.credentials.DockerCredentialHelper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the credential for one repository in Docker's {@code config.json} or Podman's {@code auth.json}. The first of these counts:
 *
 * <ol>
 * <li>the registry's helper in {@code credHelpers};
 * <li>the entry in {@code auths} with the longest path that contains the repository;
 * <li>the helper in {@code credsStore};
 * <li>the entry in {@code auths} for the whole registry.
 * </ol>
 */
final class DockerCredentials {
    private static final Logger log = LoggerFactory.getLogger(DockerCredentials.class);
    private static final JsonMapper JSON = new JsonMapper();

    private final List<String> hosts;
    private final String repository;

    /**
     * An entry that applies to the repository.
     *
     * @param path the part of the repository's name that its key has; empty if it is for the whole registry
     */
    private record Entry(String key, String path, JsonNode value) {}

    DockerCredentials(String host, String repository) {
        this.hosts = RegistryAliasGroup.getAliasesGroup(host);
        this.repository = repository;
    }

    /** The credential from the first file that has one. A missing file is skipped. */
    Optional<Credential> find(List<Path> files) throws IOException {
        for (Path file : files) {
            try {
                Optional<Credential> found = Files.exists(file) ? find(JSON.readTree(file.toFile())) : Optional.empty();
                if (found.isPresent()) {
                    return found;
                }
            } catch (JsonProcessingException | IllegalArgumentException _) {
                // The parser's message would quote the file.
                throw new IOException(file + " is not a valid Docker config.json");
            }
        }
        return Optional.empty();
    }

    private Optional<Credential> find(JsonNode config) {
        List<Entry> auths = entries(field(config, "auths"));
        // Beside a store, Docker leaves an empty entry under the name that the store knows.
        Stream<String> servers = Stream.concat(auths.stream().map(Entry::key), hosts.stream()).distinct();
        String store = field(config, "credsStore").asText("");
        return first(entries(field(config, "credHelpers")).stream()
                .map(entry -> fromHelper(entry.value.asText(""), entry.key)))
                .or(() -> first(auths.stream().filter(entry -> !entry.path.isEmpty()).map(DockerCredentials::stored)))
                .or(() -> first(servers.map(server -> fromHelper(store, server))))
                .or(() -> first(auths.stream().map(DockerCredentials::stored)));
    }

    /** The entries that apply, the most specific first. */
    private List<Entry> entries(JsonNode section) {
        return section.propertyStream()
                .flatMap(each -> scope(each.getKey()).map(path -> new Entry(each.getKey(), path, each.getValue()))
                        .stream())
                .sorted(Comparator.comparingInt((Entry entry) -> -entry.path.length())
                        .thenComparingInt(entry -> entry.key.length()))
                .toList();
    }

    /** Docker and Podman ignore the path of a key that is a URL, such as {@code https://index.docker.io/v1/}. */
    private Optional<String> scope(String key) {
        String name = key.replaceFirst("^https?://", "");
        String[] parts = name.replaceFirst("/+$", "").split("/", 2);
        if (!hosts.contains(parts[0])) {
            return Optional.empty();
        }
        if (parts.length == 2 && (repository + "/").startsWith(parts[1] + "/")) {
            return Optional.of(parts[1]);
        }
        return Optional.of("").filter(_ -> parts.length == 1 || !name.equals(key) || parts[1].matches("v[12]"));
    }

    private static Optional<Credential> stored(Entry entry) {
        String refreshToken = field(entry.value, "identitytoken").asText("");
        if (!refreshToken.isEmpty()) {
            return Optional.of(Credential.from(Credential.OAUTH2_TOKEN_USER_NAME, refreshToken));
        }
        String auth = field(entry.value, "auth").asText("");
        if (auth.isEmpty()) {
            return Optional.of(field(entry.value, "username").asText("")).filter(user -> !user.isEmpty())
                    .map(user -> Credential.from(user, field(entry.value, "password").asText("")));
        }
        String[] login = new String(Base64.getDecoder().decode(auth), UTF_8).split(":", 2);
        if (login.length != 2) {
            throw new IllegalArgumentException("expected USER:PASSWORD");
        }
        return Optional.of(Credential.from(login[0], login[1]));
    }

    /** A helper that is missing, or does not know the server, must not keep a public image from being read. */
    private static Optional<Credential> fromHelper(String helper, String server) {
        if (helper.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new DockerCredentialHelper(server, Path.of("docker-credential-" + helper)).retrieve());
        } catch (IOException | CredentialRetrievalException e) {
            // The message may quote the helper's output.
            log.debug("the credential helper returned no credentials helper={} server={} error={}", helper, server,
                    e.getClass().getSimpleName());
            return Optional.empty();
        }
    }

    private static Optional<Credential> first(Stream<Optional<Credential>> candidates) {
        return candidates.flatMap(Optional::stream).findFirst();
    }

    /** Ignores the case of the name, as Go's JSON decoder does. */
    private static JsonNode field(JsonNode object, String name) {
        return object.propertyStream().filter(each -> each.getKey().equalsIgnoreCase(name)).map(each -> each.getValue())
                .findFirst().orElse(MissingNode.getInstance());
    }
}
