package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the number of tests that the manual states. */
class ConformancePageTest {
    private static final Path PAGE = Path.of("../../docs/cluster/compatibility.md");
    private static final Path SOURCES = Path.of("src/test/java/dev/highlander/controlplane/conformance");
    /** A test method, or a row of {@link ApiOperationsConformanceTest}. */
    private static final Pattern TEST = Pattern.compile("@Test\\b|new Row\\(");

    @Test
    void thePageCountsTheTests() throws IOException {
        long tests = countTests();

        assertThat(Files.readString(PAGE)).contains("has " + tests + " tests");
    }

    private static long countTests() throws IOException {
        long tests = 0;
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                String source = Files.readString(file);
                if (source.contains("\n@Tag(\"conformance\")")) {
                    tests += TEST.matcher(source).results().count();
                }
            }
        }
        return tests;
    }
}
