package dev.highlander.release;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The releases, each compiled from git history by one javac run and cached under {@code target/}. */
enum Release {
    V0_1_0("b08aa5fca66416f45e78c3d5747bce4fea29195a"),
    V0_2_0("e93d3935969014c69557372be505c3ab50e29857");

    static final Release LATEST = V0_2_0;

    private static final String RESOURCES = "/src/main/resources/";
    private static final String SERVICES = "META-INF/services/";

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    String commit() {
        return commit;
    }

    /** Skips the calling test where the history is missing, or fails it if {@code CI=true}. */
    synchronized Build build() throws IOException, InterruptedException {
        Path home = Build.current().home();
        Path cache = Files.createDirectories(home.resolve("lab/compatibility/release/target/release-" + commit));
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
    Path archive(Path repository, Path directory, Map<String, String> environment)
            throws InterruptedException {
        Path zip = directory.resolve("sources.zip");
        String problem;
        // The example projects and the benchmarks' adapters to other products are no API, and need other libraries.
        try (Child git = Child.start(new ProcessBuilder("git", "-C", repository.toString(), "archive", "--format=zip",
                "-0", "--output=" + zip, commit, "*/src/main/*", "deploy", "examples", "highlander", ":!*bench/peers/*",
                ":!examples/*/src/*"),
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
                    copyResource(entry, classes, name.substring(name.indexOf(RESOURCES) + RESOURCES.length()));
                }
            }
        }
        Files.delete(zip);
        return java;
    }

    /** Several modules may provide the same service, so those files are joined. */
    private static void copyResource(Path from, Path classes, String name) throws IOException {
        Path to = classes.resolve(name);
        if (name.startsWith(SERVICES) && Files.exists(to)) {
            Files.writeString(to, "\n" + Files.readString(from), StandardOpenOption.APPEND);
        } else {
            copy(from, to);
        }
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
