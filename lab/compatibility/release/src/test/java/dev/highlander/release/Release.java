package dev.highlander.release;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A release, and the commit that it is built from. */
record Release(String version, String commit) {
    /** The only one that the tests build. Each {@link Fixture} has what an earlier one stored. */
    static final Release LATEST = new Release("0.10.0", "07576f75388664f632bd1dee37d17cea45b7d7b2");

    /** Skips the calling test where the history is missing, or fails it if {@code CI=true}. */
    Build build() throws IOException, InterruptedException {
        return ReleaseCache.get(this);
    }

    /** Writes the release's files from the repository to a zip file in the given directory. */
    Path archive(Path repository, Path directory, Map<String, String> environment)
            throws InterruptedException {
        Path zip = directory.resolve("sources.zip");
        String problem;
        // The example projects, the test support and the benchmarks' adapters to other products are no API, and need other libraries.
        try (Child git = Child.start(new ProcessBuilder("git", "-C", repository.toString(), "archive", "--format=zip",
                "-0", "--output=" + zip, commit, "*/src/main/*", "deploy", "examples", "highlander", ":!*bench/peers/*",
                ":!*bench/locks/*", ":!examples/*/src/*", ":!build/*"),
                directory.resolve("git.log"))) {
            if (git.awaitExit() == 0) {
                return zip;
            }
            problem = git.output().strip();
        } catch (IOException e) {
            problem = e.toString();
        }
        String message = "cannot read the released commit " + commit + " from " + repository + " (" + problem
                + "); use a git clone with full history, or run: git fetch --unshallow";
        if ("true".equals(environment.get("CI"))) {
            throw new IllegalStateException(message);
        }
        System.err.println("Skipping a comparison with the release: " + message);
        return abort(message);
    }
}
