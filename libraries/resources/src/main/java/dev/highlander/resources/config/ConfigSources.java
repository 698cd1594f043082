package dev.highlander.resources.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where a configuration comes from, everything passed in.
 *
 * @param file the file named by a flag; if left out, the first of the default files that exists is read
 * @param environment environment variables by name
 * @param flags values by flag, each with both dashes: {@code --port} to {@code 8080}; only those given
 * @param hostName the host's name, which is the default id
 */
public record ConfigSources(Optional<Path> file, Map<String, String> environment, Map<String, String> flags,
        String hostName) {
    /** The file that is looked for first when none is named. */
    public static final Path DEFAULT_FILE = Path.of("/etc/k8-highlander/config.yaml");

    public ConfigSources {
        environment = Map.copyOf(environment);
        flags = Map.copyOf(flags);
    }

    /** The file that was named; else the first that exists where the Go controller looks: in /etc, at home, in the working directory. */
    public Optional<Path> locate() {
        return file.or(() -> Stream.of(Optional.of(DEFAULT_FILE),
                home().map(home -> Path.of(home, ".k8-highlander", "config.yaml")), Optional.of(Path.of("config.yaml")))
                .flatMap(Optional::stream).filter(Files::exists).findFirst());
    }

    Optional<String> home() {
        return Optional.ofNullable(environment.get("HOME")).filter(home -> !home.isEmpty());
    }
}
