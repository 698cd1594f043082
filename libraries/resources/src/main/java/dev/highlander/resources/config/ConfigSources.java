package dev.highlander.resources.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inputs from which {@link ConfigReader} builds a configuration: a file, environment variables and command-line
 * flags.
 *
 * @param file the file named by a flag; if left out, the first of the default files that exists is read
 * @param environment environment variables by name
 * @param flags the flags that were given, by their full name, such as {@code --port}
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

    /**
     * Returns the file that was named. Without one, it returns the first default file that exists, searching
     * {@code /etc}, the home directory and the working directory as the Go controller does.
     */
    public Optional<Path> locate() {
        return file.or(() -> Stream.of(Optional.of(DEFAULT_FILE),
                home().map(home -> Path.of(home, ".k8-highlander", "config.yaml")), Optional.of(Path.of("config.yaml")))
                .flatMap(Optional::stream).filter(Files::exists).findFirst());
    }

    Optional<String> home() {
        return Optional.ofNullable(environment.get("HOME")).filter(home -> !home.isEmpty());
    }
}
