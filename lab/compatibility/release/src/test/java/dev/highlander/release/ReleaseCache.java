package dev.highlander.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** The compiled releases in {@code ~/.cache/highlander/releases}, which all checkouts share. The first request for a release compiles it. */
final class ReleaseCache {
    /** Where a release has its gate, below its classes. */
    static final String GATE = "dev/highlander/guard/internal/highlander-gate";

    /** Raise it when the content of a cache entry changes. */
    private static final int LAYOUT = 1;
    private static final String RESOURCES = "/src/main/resources/";
    private static final String SERVICES = "META-INF/services/";
    private static final Duration COMPILE_TIMEOUT = Duration.ofMinutes(10);
    private static final List<String> JAVAC_OPTIONS = List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC",
            "-J-Xms768m", "-proc:none", "-nowarn", "-parameters");

    /** Keeps failures too, so that a release that does not compile is tried only once. Guarded by the class. */
    private static final Map<Release, FutureTask<Build>> BUILDS = new HashMap<>();

    private ReleaseCache() {}

    static synchronized Build get(Release release) throws IOException, InterruptedException {
        FutureTask<Build> build = BUILDS.computeIfAbsent(release, _ -> new FutureTask<>(() -> load(release)));
        build.run();
        try {
            return build.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TestAbortedException skipped) {
                throw skipped;
            }
            throw new IOException("cannot build the release " + release.version() + ": " + e.getCause(), e.getCause());
        }
    }

    private static Build load(Release release) throws IOException, InterruptedException {
        Path entry = Files.createDirectories(root().resolve(release.commit() + "-" + toolchain()));
        Path sources = entry.resolve("sources");
        Path classes = entry.resolve("classes");
        Path complete = entry.resolve("complete");
        List<Path> libraries = Build.librariesOfReleases();
        ReleasePrograms programs = new ReleasePrograms(Build.current().home());
        Path programClasses = entry.resolve("programs-" + programs.digest());
        try (FileChannel file = FileChannel.open(entry.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE); FileLock _ = file.lock()) {
            if (!Files.exists(complete)) {
                Path zip = release.archive(Build.current().home(), entry, System.getenv());
                compileJava(extract(zip, sources, classes), libraries, classes, entry);
                compileGate(sources, classes, entry);
                Files.createFile(complete);
            }
            if (!Files.exists(programClasses.resolve("complete"))) {
                compileJava(programs.writeTo(Files.createDirectories(programClasses)), before(classes, libraries),
                        programClasses, programClasses);
                Files.createFile(programClasses.resolve("complete"));
            }
        }
        return new Build(sources, List.of(classes), before(programClasses, libraries));
    }

    private static List<Path> before(Path first, List<Path> classPath) {
        return Stream.concat(Stream.of(first), classPath.stream()).toList();
    }

    private static Path root() {
        String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return (xdg.isEmpty() ? Path.of(home, ".cache") : Path.of(xdg)).resolve("highlander/releases");
    }

    /** A digest of what the classes depend on besides the commit: the JDK, the versions of the libraries, and whether there is a C compiler. */
    private static String toolchain() throws IOException {
        List<String> jars = Build.librariesOfReleases().stream().filter(Files::isRegularFile)
                .map(jar -> String.valueOf(jar.getFileName())).sorted().toList();
        String inputs = List.of(LAYOUT, JAVAC_OPTIONS, Runtime.version().feature(), System.getProperty("os.arch"),
                NativeGate.isBuilt(), jars).toString();
        return UUID.nameUUIDFromBytes(inputs.getBytes(UTF_8)).toString().substring(0, 8);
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

    private static void compileJava(List<Path> java, List<Path> classPath, Path classes, Path entry)
            throws IOException, InterruptedException {
        Path list = Files.write(entry.resolve("sources.txt"), java.stream().map(file -> "\"" + file + "\"").toList());
        List<String> command = new ArrayList<>(List.of(Build.jdkTool("javac")));
        command.addAll(JAVAC_OPTIONS);
        command.addAll(List.of("-d", classes.toString(), "-cp", Build.join(classPath), "@" + list));
        try (Child javac = Child.start(new ProcessBuilder(command), entry.resolve("javac.log"))) {
            javac.awaitSuccess(COMPILE_TIMEOUT);
        }
    }

    private static void compileGate(Path sources, Path classes, Path entry) throws IOException, InterruptedException {
        Path script = sources.resolve("product/guard/src/main/c/build.sh");
        if (Files.exists(script)) {
            try (Child cc = Child.start(new ProcessBuilder("sh", script.toString(), classes.resolve(GATE).toString()),
                    entry.resolve("cc.log"))) {
                cc.awaitSuccess();
            }
        }
    }
}
