package dev.highlander.release;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The last release, compiled from git history by one javac run and cached under {@code target/}. */
final class Release {
    static final String COMMIT = "b08aa5fca66416f45e78c3d5747bce4fea29195a";

    private static final String RESOURCES = "/src/main/resources/";

    private Release() {}

    /** Skips the calling test where the history is missing, or fails it if {@code CI=true}. */
    static synchronized Build build() throws IOException, InterruptedException {
        Path home = Build.current().home();
        Path cache = Files.createDirectories(home.resolve("lab/compatibility/release/target/release-" + COMMIT));
        Path sources = cache.resolve("sources");
        Path classes = cache.resolve("classes");
        Path complete = cache.resolve("complete");
        if (!Files.exists(complete)) {
            compile(extract(archive(home, cache, System.getenv()), sources, classes), classes, cache);
            Files.createFile(complete);
        }
        return new Build(sources, List.of(classes));
    }

    /** Writes the release's files from the repository to a zip file in the given directory. */
    static Path archive(Path repository, Path directory, Map<String, String> environment)
            throws InterruptedException {
        Path zip = directory.resolve("sources.zip");
        String problem;
        // bench/peers adapts other products to the benchmarks. It is no API, and needs their libraries.
        try (Child git = Child.start(new ProcessBuilder("git", "-C", repository.toString(), "archive", "--format=zip",
                "-0", "--output=" + zip, COMMIT, "*/src/main/*", "deploy", "examples", "highlander", ":!bench/peers"),
                directory.resolve("git.log"))) {
            if (git.awaitExit() == 0) {
                return zip;
            }
            problem = git.output().strip();
        } catch (IOException e) {
            problem = e.toString();
        }
        String message = "cannot read the released commit " + COMMIT + " from " + repository + " (" + problem
                + "); use a git clone with full history, or run: git fetch --unshallow";
        if ("true".equals(environment.get("CI"))) {
            throw new IllegalStateException(message);
        }
        System.err.println("Skipping a comparison with the release: " + message);
        return abort(message);
    }

    /** Unpacks the archive, copies its resources to the class directory, and returns the Java sources. */
    private static List<Path> extract(Path zip, Path sources, Path classes) throws IOException {
        List<Path> java = new ArrayList<>();
        try (FileSystem archive = FileSystems.newFileSystem(zip);
                Stream<Path> entries = Files.walk(archive.getPath("/"))) {
            for (Path entry : entries.filter(Files::isRegularFile).toList()) {
                String name = entry.toString().substring(1);
                copy(entry, sources.resolve(name));
                if (name.contains("/src/main/java/") && name.endsWith(".java")) {
                    java.add(sources.resolve(name));
                } else if (name.contains(RESOURCES)) {
                    copy(entry, classes.resolve(name.substring(name.indexOf(RESOURCES) + RESOURCES.length())));
                }
            }
        }
        Files.delete(zip);
        return java;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolve("..").normalize());
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void compile(List<Path> java, Path classes, Path cache) throws IOException, InterruptedException {
        Path list = Files.write(cache.resolve("sources.txt"), java.stream().map(file -> "\"" + file + "\"").toList());
        try (Child javac = Child.start(new ProcessBuilder(Build.jdkTool("javac"), "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC", "-proc:none", "-nowarn", "-parameters", "-g", "-d", classes.toString(), "-cp",
                Build.join(Build.libraries()), "@" + list), cache.resolve("javac.log"))) {
            javac.awaitSuccess();
        }
    }
}
