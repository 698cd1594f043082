package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page of conformance behaviours names the test of each, and all that there are. */
class ConformancePageTest {
    private static final Path PAGE = Path.of("../../docs/conformance.md");
    private static final Path SOURCES = Path.of("src/test/java/dev/highlander/controlplane/conformance");
    private static final Pattern SECTION = Pattern.compile("## (.+) \\((\\d+)\\)");
    private static final Pattern ROW = Pattern.compile("\\| .+? \\| (.+) \\| `(\\w+)` \\|");
    /** A test method's name, and a row of {@link ApiOperationsConformanceTest}. */
    private static final List<Pattern> NAMES = List.of(
            Pattern.compile("@DisplayName\\(\"([^\"]+)\"\\)(?=\\s*(?:@\\w+(?:\\([^)]*\\))?\\s*)*void)"),
            Pattern.compile("new Row\\(\"[^\"]+\", \"([^\"]+)\""));

    @Test
    void thePageNamesTheTestOfEachBehaviour() throws IOException {
        List<String> told = new ArrayList<>();
        Map<String, Integer> announced = new TreeMap<>();
        Map<String, Integer> counted = new TreeMap<>();
        String section = "";
        for (String line : Files.readAllLines(PAGE)) {
            Matcher heading = SECTION.matcher(line);
            Matcher row = ROW.matcher(line);
            if (heading.matches()) {
                section = heading.group(1);
                announced.put(section, Integer.parseInt(heading.group(2)));
            } else if (row.matches()) {
                counted.merge(section, 1, Integer::sum);
                told.add(row.group(2) + ": " + row.group(1));
            }
        }
        assertThat(told).containsExactlyInAnyOrderElementsOf(shown());
        assertThat(counted).isEqualTo(announced);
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
