package dev.highlander.release;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * One version of Highlander that a test can run.
 *
 * @param home the root of its sources
 * @param classes the directories and jars with its own classes
 * @param libraries its third-party libraries, and the classes of these tests
 */
record Build(Path home, List<Path> classes, List<Path> libraries) {
    private static final List<Path> CLASS_PATH = Stream
            .of(System.getProperty("java.class.path").split(File.pathSeparator, -1)).filter(entry -> !entry.isEmpty())
            .map(entry -> Path.of(entry).toAbsolutePath()).filter(Files::exists)
            .filter(entry -> !contains(entry, "dev/highlander/testsupport/")).toList();
    private static final List<Path> PRODUCT = CLASS_PATH.stream()
            .filter(entry -> contains(entry, "dev/highlander/") && !contains(entry, "dev/highlander/release/"))
            .toList();

    /** The working tree. */
    static Build current() {
        Path home = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(home.resolve("highlander"))) {
            home = home.getParent();
            if (home == null) {
                throw new IllegalStateException("the tests must run in a directory of Highlander's sources");
            }
        }
        return new Build(home, PRODUCT, CLASS_PATH.stream().filter(entry -> !PRODUCT.contains(entry)).toList());
    }

    /** The product classes that this JVM runs on. */
    static List<Path> productClasses() {
        return PRODUCT;
    }

    /** A release uses the working tree's libraries, behind the older jars that this module's pom copies for it. */
    static List<Path> librariesOfReleases() throws IOException {
        Build current = current();
        try (Stream<Path> older = Files.list(current.home().resolve("lab/compatibility/release/target/released"))) {
            return Stream.concat(older.sorted(), current.libraries().stream()).toList();
        }
    }

    static String join(List<Path> classPath) {
        return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    static String jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Starts a main class of the product or of these tests on this version's classes. It inherits no {@code HIGHLANDER_} variable. */
    Child start(Path log, Class<?> main, Object... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(jdkTool("java"), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED",
                "-Dhighlander.home=" + home, "-cp", join(classes) + File.pathSeparator + join(libraries),
                main.getName()));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("HIGHLANDER_") || name.equals("KUBECONFIG"));
        return Child.start(builder, log);
    }

    private static boolean contains(Path entry, String directory) {
        if (Files.isDirectory(entry)) {
            return Files.isDirectory(entry.resolve(directory));
        }
        if (!entry.toString().endsWith(".jar")) {
            return false;
        }
        try (ZipFile jar = new ZipFile(entry.toFile())) {
            return jar.getEntry(directory) != null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + entry, e);
        }
    }
}
