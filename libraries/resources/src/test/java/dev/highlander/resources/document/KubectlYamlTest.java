package dev.highlander.resources.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values are what kubectl 1.32 reads. */
class KubectlYamlTest {
    private final Problems problems = new Problems();

    static Stream<Arguments> texts() {
        return Stream.of(Arguments.of("# c\n---\n---\nv: a\n--- # c\n# d\n---\nnull\n", "a"),
                Arguments.of("\uFEFFv: a\r\n...\r\n", "a"), Arguments.of("v:\ta\tb\t# c\n", "a\tb"),
                Arguments.of("v:\t|\n  a\tb\n  \tc\\'\n", "a\tb\n\tc\\'\n"),
                Arguments.of("{\n\t\"v\":\t\"a\\tb\"\n}", "a\tb"),
                Arguments.of("w: '😀\\'\nv:\t\"\\'a\\' \\\\' \\L\"", "'a' \\' \u2028"),
                Arguments.of("k: &k v\n*k : a", "a"), Arguments.of("v: " + "😀a".repeat(2000), "😀a".repeat(2000)));
    }

    @ParameterizedTest
    @MethodSource("texts")
    void syntaxIsReadAsKubectlReadsIt(String text, String expected) {
        assertThat(value(text).text()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0644,420", "0o17,15", "0x1F,31", "-0x1F,-31", "0b11,3", "1_000,1000", "1e3,1000", "1.0,1", "08,8",
        "+5,5", "-010,-8", "!!int \"5\",5", "0,0"})
    void numbersHaveKubectlsBases(String written, long expected) {
        assertThat(value("v: " + written).integer()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"yes,true", "on,true", "y,true", "No,false", "OFF,false", "N,false"})
    void booleansAreThoseOfYaml11(String written, boolean expected) {
        assertThat(value("v: " + written).bool()).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1:30", "tRue", "2001-01-01", "!!str 5", "1e400", "'yes'"})
    void theseAreStrings(String written) {
        assertThat(value("v: " + written).look()).isEqualTo(Value.Look.TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*/5 * * * *", "* * * * *", "*5 * * * *", "@hourly"})
    void aScheduleWithoutQuotesGetsAHint(String schedule) {
        assertThat(YamlDocument.read("f.yaml", "schedule: " + schedule, problems)).isEmpty();
        assertThat(problems.list()).singleElement().asString().contains("in quotes, as in `schedule: \"");
    }

    @Test
    void aTabStillDoesNotIndent() {
        assertThat(YamlDocument.read("f.yaml", "a:\n\tb: c", problems)).isEmpty();
        assertThat(problems.list()).singleElement().asString().startsWith("f.yaml:2:1:").contains("TAB");
    }

    private Value.Scalar value(String text) {
        Optional<Value> document = YamlDocument.read("f.yaml", text, problems);
        assertThat(problems.list()).isEmpty();
        return (Value.Scalar) document.orElseThrow().member("v").orElseThrow();
    }
}
