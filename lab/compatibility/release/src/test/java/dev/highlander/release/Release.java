package dev.highlander.release;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The releases, oldest first. */
enum Release {
    V0_1_0("b08aa5fca66416f45e78c3d5747bce4fea29195a"),
    V0_2_0("e93d3935969014c69557372be505c3ab50e29857"),
    V0_3_0("5f4ff3f0f9d0fb66dc5856a781139334fbad60de"),
    V0_4_0("f16b66e4b9259bfe613f6587d1666b510d09f952"),
    V0_5_0("945ba73ac798bb68e94334f1519ebe44f2b6647f"),
    V0_6_0("91dee41a4338fb9205fbe14f91f8f6abf64954d7"),
    V0_7_0("c2036315e221918eb4a1354dc590ef4ed7beda0e"),
    V0_8_0("1e9c3f113ecc24b3af0cb2ad763dba52246aded0"),
    V0_9_0("be21490888ece087cdc22b032c469cd8e4b23df3"),
    V0_10_0("07576f75388664f632bd1dee37d17cea45b7d7b2");

    static final Release LATEST = V0_10_0;

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    String commit() {
        return commit;
    }

    boolean isAtLeast(Release other) {
        return compareTo(other) >= 0;
    }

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
