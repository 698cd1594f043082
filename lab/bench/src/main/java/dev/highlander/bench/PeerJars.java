package dev.highlander.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option that says where the libraries are that are measured beside ours. They are no part of Highlander. */
final class PeerJars {
    @Option(names = "--peers", paramLabel = "DIR", description = "The directory with the jars of the compared libraries. Default: lab/bench/peers/target/lib in the clone.")
    @Nullable
    Path folder;

    /**
     * Where they are, or should be; null if nobody knows.
     *
     * @throws ParameterException if the given folder is none
     */
    @Nullable
    Path find(Arguments arguments) {
        if (folder != null) {
            if (!Files.isDirectory(folder)) {
                throw arguments.wrong("--peers " + folder + ": expected a directory with the jars of the others");
            }
            return folder;
        }
        String home = System.getProperty("highlander.home");
        return home == null ? null : Path.of(home, "lab", "bench", "peers", "target", "lib");
    }
}
