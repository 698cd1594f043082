package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The conformance page says how many of these tests there are. */
class ConformancePageTest {
    private static final Path PAGE = Path.of("../../docs/cluster/conformance.md");
    private static final Path SOURCES = Path.of("src/test/java/dev/highlander/controlplane/conformance");
    /** A test method's name, and a row of {@link ApiOperationsConformanceTest}. */
    private static final List<Pattern> NAMES = List.of(
            Pattern.compile("@DisplayName\\(\"([^\"]+)\"\\)(?=\\s*(?:@\\w+(?:\\([^)]*\\))?\\s*)*void)"),
            Pattern.compile("new Row\\(\"[^\"]+\", \"([^\"]+)\""));

    @Test
    void thePageCountsTheTests() throws IOException {
        assertThat(Files.readString(PAGE)).contains("has " + shown().size() + " tests");
    }

    private static List<String> shown() throws IOException {
        List<String> shown = new ArrayList<>();
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                String source = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "")
                        .replace("BASIC + \"", "\"Basic StatefulSet functionality ");
                if (source.contains("\n@Tag(\"conformance\")")) {
                    String test = file.getFileName().toString().replace(".java", "");
                    NAMES.forEach(names -> names.matcher(source).results()
                            .forEach(name -> shown.add(test + ": " + name.group(1))));
                }
            }
        }
        return shown;
    }
}
