package dev.highlander.testsupport;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs that tests run. */
public final class Tools {
    private Tools() {}

    /** The program on the {@code PATH}, or in {@code /usr/sbin}, which an ordinary user's {@code PATH} lacks. */
    public static Optional<Path> find(String program) {
        Stream<String> path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1));
        return Stream.concat(path, Stream.of("/usr/sbin")).filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, program).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file)).findFirst();
    }

    /** The program. Without it the test is skipped, which fails a CI run. */
    public static Path require(String program) {
        Tier.rejectUnitTest(program);
        return find(program).orElseGet(() -> abort(program + " is not on the PATH; .ci/install installs it"));
    }
}
