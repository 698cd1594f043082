package dev.highlander.app.connect.registry;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How a command on the user's machine reaches registries: with Docker's credentials and certificates, and the proxy variables. */
public final class UserRegistries {
    private UserRegistries() {}

    public static RegistrySettings settings(Map<String, String> environment, List<Path> caFiles,
            Map<String, String> mirrors, Set<String> plainHttp) {
        return new RegistrySettings(Optional.empty(), credentialFiles(environment), caFiles,
                Optional.of(Path.of("/etc/docker/certs.d")), mirrors, plainHttp, new Proxies(environment));
    }

    /** Docker's, then Podman's. */
    private static List<Path> credentialFiles(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return Stream.of(Optional.ofNullable(environment.get("REGISTRY_AUTH_FILE")).map(Path::of),
                Optional.of(Path.of(environment.getOrDefault("DOCKER_CONFIG", home + "/.docker"), "config.json")),
                Optional.ofNullable(environment.get("XDG_RUNTIME_DIR"))
                        .map(folder -> Path.of(folder, "containers", "auth.json")))
                .flatMap(Optional::stream).toList();
    }
}
