package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class JavaApiTest {
    /** Build output, and the pages for contributors. */
    private static final Set<String> SKIPPED_FOLDERS = Set.of("target", "docs/internals", "docs/decisions");

    @Test
    void theReleasedApiIsBinaryAndSourceCompatibleOrRecordedAsABreak() throws Exception {
        Set<String> breaks = ApiComparison.breaks(JavaApi.types(), Release.LATEST.build().classes(),
                Build.current().classes());
        assertThat(String.join("\n", DeliberateBreaks.ofWorkingTree().problems("java", breaks)))
                .as("incompatible changes; undo them, or record them in %s", DeliberateBreaks.FILE).isEmpty();
    }

    @Test
    void everyTypeThatASignatureOfTheApiNamesIsListed() throws Exception {
        Set<String> api = JavaApi.types();
        Map<String, String> unlisted = new TreeMap<>();
        for (String type : api) {
            for (String named : JavaApi.namedBy(type)) {
                if (!api.contains(named)) {
                    unlisted.put(named, type);
                }
            }
        }

        assertThat(JavaApi.namedBy("dev.highlander.ownership.Highlander"))
                .contains("dev.highlander.ownership.LeaseManager", "dev.highlander.ownership.Fence");
        assertThat(unlisted).as("types that %s lacks, each with one that names it", JavaApi.FILE).isEmpty();
    }

    @Test
    void everyTypeThatTheManualOrAnExampleImportsIsListed() throws IOException {
        Path home = Build.current().home();
        Set<String> shown = new TreeSet<>();
        for (String source : List.of("README.md", "docs", "examples")) {
            addNamedTypes(home.resolve(source), shown);
        }

        assertThat(shown).contains("dev.highlander.sharding.worker.Processor", "dev.highlander.spring.RunOnce");
        shown.removeAll(JavaApi.types());
        assertThat(shown).as("types that %s lacks", JavaApi.FILE).isEmpty();
    }

    @Test
    void plantedBreaksAreFoundAndAdditionsAreNot(@TempDir Path folder) throws Exception {
        Path before = compile(folder.resolve("before"), """
                public class Api {
                    public static class Removed {}
                    public static class Hidden {}
                    public interface Listener { void called(); }
                    public record Pair(int left) {}
                    public enum Mode { ON, OFF }
                    protected void hook() {}
                    public int size() { return 0; }
                    public void close() {}
                    public void take(java.util.List<String> names) {}
                    public @interface Mark {}
                    void internal() {}
                    Api(Internal internal) {}
                    static class Internal { public static class Nested {} }
                }""");
        Path after = compile(folder.resolve("after"), """
                public class Api {
                    static class Hidden {}
                    public interface Listener { void called(); void required(); default void optional() {} }
                    public record Pair(int left, int right) {}
                    public enum Mode { ON, AUTO }
                    public long size() { return 0; }
                    public void close() throws java.io.IOException {}
                    public void take(java.util.List<Integer> names) {}
                    public @interface Mark { int required(); int optional() default 1; }
                    public void added() {}
                    public static class Added {}
                }""");

        assertThat(ApiComparison.breaks(Set.of("Api"), List.of(before), List.of(after))).contains(
                "Api$Removed: CLASS_REMOVED",
                "Api$Hidden: CLASS_LESS_ACCESSIBLE",
                "Api$Listener#required(): METHOD_ADDED_TO_INTERFACE",
                "Api$Mark#required(): METHOD_ABSTRACT_ADDED_TO_CLASS",
                "Api$Pair#Api$Pair(int): CONSTRUCTOR_REMOVED",
                "Api$Mode#OFF: FIELD_REMOVED",
                "Api#hook(): METHOD_REMOVED",
                "Api#size(): METHOD_RETURN_TYPE_CHANGED",
                "Api#close(): METHOD_NOW_THROWS_CHECKED_EXCEPTION",
                "Api#take(java.util.List): METHOD_PARAMETER_GENERICS_CHANGED")
                .noneMatch(line -> line.matches(".*([aA]dded|optional|AUTO|[iI]nternal).*:.*"));
    }

    @Test
    void onlyListedTypesAreCompared(@TempDir Path folder) throws Exception {
        List<Path> before = List.of(compile(folder.resolve("before"), "public class Api { public int gone; }"));
        List<Path> after = List.of(compile(folder.resolve("after"), "public class Api {}"));

        assertThat(ApiComparison.breaks(Set.of("Api"), before, after)).containsExactly("Api#gone: FIELD_REMOVED");
        assertThat(ApiComparison.breaks(Set.of("Other"), before, after)).isEmpty();
    }

    private static void addNamedTypes(Path path, Set<String> types) throws IOException {
        if (path.toString().endsWith(".md") || path.toString().endsWith(".java")) {
            types.addAll(JavaApi.namedIn(Files.readString(path)));
        } else if (Files.isDirectory(path) && SKIPPED_FOLDERS.stream().noneMatch(path::endsWith)) {
            try (Stream<Path> entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    addNamedTypes(entry, types);
                }
            }
        }
    }

    private static Path compile(Path directory, String source) throws IOException {
        Path file = Files.writeString(Files.createDirectory(directory).resolve("Api.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", directory.toString(),
                file.toString())).isZero();
        return directory;
    }
}
