package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileParserTest {
    /** A tilde stands for a line break. */
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            A=pa$$word `x`             => pa$$word `x`
            ^  A =  two  words  ^      => two  words
            A=it's "so" # kept         => it's "so" # kept
            A='$a\\n~"b"'              => $a\\n~"b"
            A="\\$a \\n \\" \\\\"      => $a \\n " \\
            A=one\\~two\\x             => onetwox
            A="one\\~two" 'three'      => onetwothree
            ^# A=1~; it's~~A=2~A=3^    => 3
            A=                         => ^^
            A=end\\                    => end
            """)
    void valuesAreReadAsBySystemd(String file, String value) throws LaunchFailure {
        Map<String, String> expected = Map.of("A", value.replace('~', '\n'));
        assertThat(EnvFileParser.parse("file", file.replace('~', '\n'))).isEqualTo(expected);
        assertThat(EnvFileParser.parse("file", "\uFEFF" + file.replace("~", "\r\n"))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "export A=secret", "A='secret\n\n", "1A=secret", "A=secret\0", "A=secret\uFFFD"})
    void anErrorGivesTheLineNumberAndNoText(String line) {
        assertThatThrownBy(() -> EnvFileParser.parse("file", "B='1\n2'\n" + line)).isInstanceOf(LaunchFailure.class)
                .hasMessageStartingWith("file, line 3: ").hasMessageNotContaining("secret");
    }
}
