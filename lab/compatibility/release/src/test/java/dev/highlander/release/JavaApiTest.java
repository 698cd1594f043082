package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class JavaApiTest {
    @Test
    void theReleasedApiIsBinaryAndSourceCompatibleOrRecordedAsABreak() throws Exception {
        Set<String> breaks = ApiComparison.breaks(Release.LATEST.build().classes(), Build.current().classes());
        assertThat(String.join("\n", DeliberateBreaks.ofWorkingTree().problems("java", breaks)))
                .as("incompatible changes; undo them, or record them in %s", DeliberateBreaks.FILE).isEmpty();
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

        assertThat(ApiComparison.breaks(List.of(before), List.of(after))).contains(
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

    @ParameterizedTest
    @CsvSource({"a.internal, 0", "a.internal.b, 0", "a.internals, 1"})
    void packagesNamedInternalAreNoApi(String name, int breaks, @TempDir Path folder) throws Exception {
        Path before = compile(folder.resolve("before"), "package " + name + "; public class Api { public int gone; }");
        Path after = compile(folder.resolve("after"), "package " + name + "; public class Api {}");

        assertThat(ApiComparison.breaks(List.of(before), List.of(after))).hasSize(breaks);
    }

    private static Path compile(Path directory, String source) throws IOException {
        Path file = Files.writeString(Files.createDirectory(directory).resolve("Api.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", directory.toString(),
                file.toString())).isZero();
        return directory;
    }
}
