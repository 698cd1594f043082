package dev.highlander.app.connect.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.cloud.tools.jib.api.Credential;
import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import com.google.cloud.tools.jib.api.LogEvent;
import com.google.cloud.tools.jib.api.RegistryAuthenticationFailedException;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.api.RegistryUnauthorizedException;
import com.google.cloud.tools.jib.event.EventHandlers;
import com.google.cloud.tools.jib.http.FailoverHttpClient;
import com.google.cloud.tools.jib.http.ResponseException;
import com.google.cloud.tools.jib.image.json.ManifestListTemplate;
import com.google.cloud.tools.jib.image.json.ManifestTemplate;
import com.google.cloud.tools.jib.registry.ManifestAndDigest;
import com.google.cloud.tools.jib.registry.RegistryClient;
import dev.highlander.workloads.guard.pod.ImageConfig;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the configuration of images, without their layers. Files are read again for each image. Thread-safe. */
public final class Registries implements ImageConfig.Source {
    private static final Logger log = LoggerFactory.getLogger(Registries.class);
    private static final String DOCKER_HUB = "docker.io";
    private static final Set<String> DOCKER_HUB_ALIASES = Set.of("registry-1.docker.io", "index.docker.io",
            "registry.hub.docker.com");
    /** Where the nodes' architecture is unknown, these must agree. Each costs a request, which registries may count against a limit. */
    private static final List<String> USUAL_ARCHITECTURES = List.of("amd64", "arm64");
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int PROXY_AUTHENTICATION_REQUIRED = 407;

    private final RegistrySettings settings;
    private final Remedies remedies;
    private final RateLimits limits;

    /** How the user of these settings gives credentials, a CA or permission for plain HTTP, and chooses an architecture. */
    public record Remedies(String credentials, String tls, String architecture) {}

    public Registries(RegistrySettings settings, Remedies remedies) {
        this(settings, remedies, InstantSource.system());
    }

    Registries(RegistrySettings settings, Remedies remedies, InstantSource clock) {
        this.limits = new RateLimits(clock);
        this.settings = settings;
        this.remedies = remedies;
    }

    @Override
    public ImageConfig read(String image, Optional<String> architecture) throws IOException {
        ImageReference name = parse(image);
        String registry = canonical(name.getRegistry());
        if (settings.allowed().filter(hosts -> hosts.stream().map(Registries::canonical).noneMatch(registry::equals))
                .isPresent()) {
            throw new IOException("registry " + registry
                    + " is not among the allowed ones, which the controller's guard.registries lists");
        }
        String[] location = (settings.mirrors().entrySet().stream()
                .filter(mirror -> canonical(mirror.getKey()).equals(registry)).map(Map.Entry::getValue).findFirst()
                .orElse(name.getRegistry()) + "/" + repository(name)).split("/", 2);
        String host = location[0];
        if (limits.blockedUntil(host).isPresent()) {
            throw new IOException(host + ": " + rateLimited(host));
        }
        Optional<Credential> credential = new DockerCredentials(host, location[1]).find(settings.credentialFiles());
        String route = RegistryHttp.describeRoute(host, settings);
        FailoverHttpClient http = RegistryHttp.client(host, settings, Registries::debug);
        try {
            RegistryClient client = RegistryClient.factory(EventHandlers.NONE, host, location[1], http)
                    .setCredential(credential.orElse(null)).setUserAgent("highlander").newRegistryClient();
            return read(client, pullAuthenticating(client, name.getQualifier(), credential), name, architecture);
        } catch (RegistryException | IOException e) {
            Optional<ResponseException> throttled = response(e)
                    .filter(response -> response.getStatusCode() == TOO_MANY_REQUESTS);
            throttled.ifPresent(response -> limits.record(host, response.getHeaders().getRetryAfter()));
            String message = route + ": "
                    + (throttled.isPresent() ? rateLimited(host) : explain(e, credential.isPresent()));
            throw throttled.isEmpty() && isUnauthorized(e)
                    ? new ImageConfig.UnauthorizedException(message, e)
                    : new IOException(message, e);
        } finally {
            http.shutDown();
        }
    }

    private ImageConfig read(RegistryClient client, ManifestAndDigest<ManifestTemplate> top, ImageReference name,
            Optional<String> architecture) throws IOException, RegistryException {
        String digest = top.getDigest().toString();
        ImageManifests.verify(top, name.getDigest().orElse(digest));
        ImageManifests manifests = new ImageManifests(client);
        if (!(top.getManifest() instanceof ManifestListTemplate index)) {
            return config(manifests.config(top.getManifest()), digest);
        }
        List<String> wanted = architecture.map(List::of).orElse(USUAL_ARCHITECTURES);
        Map<String, ImageConfig> configs = new LinkedHashMap<>();
        for (String each : wanted) {
            manifests.config(index, each).ifPresent(found -> configs.put(each, config(found, digest)));
        }
        if (configs.isEmpty()) {
            throw new IOException("it has no image for linux/" + String.join(" or linux/", wanted) + "; "
                    + remedies.architecture);
        }
        if (Set.copyOf(configs.values()).size() > 1) {
            throw new IOException("its images for " + String.join(" and ", configs.keySet())
                    + " start or stop differently; " + remedies.architecture);
        }
        return configs.values().iterator().next();
    }

    private static ImageConfig config(JsonNode image, String digest) {
        JsonNode config = image.path("config");
        return new ImageConfig(digest, words(config.path("Entrypoint")), words(config.path("Cmd")),
                config.path("StopSignal").asText(""));
    }

    /** An entry point of one empty word is how an image resets that of its base. */
    private static List<String> words(JsonNode list) {
        List<String> words = list.valueStream().map(JsonNode::asText).toList();
        return words.equals(List.of("")) ? List.of() : words;
    }

    private static ManifestAndDigest<ManifestTemplate> pullAuthenticating(RegistryClient client, String qualifier,
            Optional<Credential> credential) throws IOException, RegistryException {
        try {
            return client.pullManifest(qualifier);
        } catch (RegistryUnauthorizedException e) {
            String challenge = Objects
                    .requireNonNullElse(e.getHttpResponseException().getHeaders().getAuthenticate(), "");
            if (challenge.regionMatches(true, 0, "Bearer", 0, "Bearer".length())) {
                client.authPullByWwwAuthenticate(challenge);
            } else if (credential.filter(given -> !given.isOAuth2RefreshToken()).isPresent()) {
                client.configureBasicAuth();
            } else {
                throw e;
            }
            return client.pullManifest(qualifier);
        }
    }

    private String rateLimited(String host) {
        return "its rate limit is exceeded (HTTP 429); try again "
                + limits.blockedUntil(host).map(at -> "after " + at).orElse("later");
    }

    private String explain(Exception failure, boolean hasCredential) {
        List<Throwable> causes = causes(failure).toList();
        Throwable root = causes.getLast();
        String message = Objects.requireNonNullElse(root.getMessage(), root.toString()).lines().findFirst().orElse("");
        if (causes.stream().anyMatch(SSLException.class::isInstance)) {
            return "TLS failed (" + message + "); " + remedies.tls;
        }
        int status = response(failure).map(ResponseException::getStatusCode).orElse(0);
        if (status == PROXY_AUTHENTICATION_REQUIRED) {
            return "the proxy asks for credentials, or rejects them; give them in its URL, as http://USER:PASSWORD@HOST:PORT";
        }
        if (isUnauthorized(failure)) {
            return (hasCredential ? "it rejects the credentials" : "it asks for credentials")
                    + ", or has no such repository; " + remedies.credentials;
        }
        // Where plain HTTP is allowed, Jib tries it after a failed handshake.
        if (status == 400 && String.valueOf(root.getMessage()).contains("HTTPS")) {
            return "its certificate is not trusted; " + remedies.tls;
        }
        if (status / 100 == 3) {
            return "its redirect (HTTP " + status
                    + ") was not followed; if that leads to plain HTTP, serve its storage over HTTPS";
        }
        if (status != 0) {
            return status == 404 ? "it has no such image" : "it responded with HTTP " + status;
        }
        return root instanceof UnknownHostException ? "the host is unknown" : message;
    }

    private static boolean isUnauthorized(Exception failure) {
        return failure instanceof RegistryUnauthorizedException
                || (failure instanceof RegistryAuthenticationFailedException
                        && response(failure).filter(response -> response.getStatusCode() / 100 == 4).isPresent());
    }

    private static Optional<ResponseException> response(Exception failure) {
        return causes(failure).filter(ResponseException.class::isInstance).map(ResponseException.class::cast)
                .findFirst();
    }

    private static Stream<Throwable> causes(Exception failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    /** Docker Hub's official images are under {@code library/}, which Jib adds only to a name without a registry. */
    private static String repository(ImageReference name) {
        return canonical(name.getRegistry()).equals(DOCKER_HUB) && !name.getRepository().contains("/")
                ? "library/" + name.getRepository()
                : name.getRepository();
    }

    private static ImageReference parse(String image) throws IOException {
        try {
            return ImageReference.parse(image);
        } catch (InvalidImageReferenceException e) {
            throw new IOException("that is not a valid image name", e);
        }
    }

    private static String canonical(String registry) {
        return DOCKER_HUB_ALIASES.contains(registry) ? DOCKER_HUB : registry;
    }

    private static void debug(LogEvent event) {
        log.debug("registry client message=\"{}\"", event.getMessage());
    }
}
