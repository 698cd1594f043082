package dev.highlander.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The {@code --peers} option: the directory of the third-party libraries that benchmarks compare with. Highlander does
 * not ship them.
 */
final class PeerJars {
    @Option(names = "--peers", paramLabel = "DIR", description = "The directory with the jars of the compared libraries. Default: lab/bench/peers/target/lib in the clone.")
    @Nullable
    Path folder;

    /**
     * The given directory, or the default one, which may not exist; null if {@code highlander.home} is not set either.
     *
     * @throws ParameterException if the given path is not a directory
     */
    @Nullable
    Path find(Arguments arguments) {
        if (folder != null) {
            if (!Files.isDirectory(folder)) {
                throw arguments.usageError(
                        "--peers " + folder + ": expected a directory with the jars of the compared libraries");
            }
            return folder;
        }
        String home = System.getProperty("highlander.home");
        return home == null ? null : Path.of(home, "lab", "bench", "peers", "target", "lib");
    }
}
