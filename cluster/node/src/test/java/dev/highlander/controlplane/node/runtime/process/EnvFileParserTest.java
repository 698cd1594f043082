package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileParserTest {
    /** A tilde stands for a line break. */
    private static final String FILES_AND_VALUES = """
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
            """;

    /**
     * Only a running systemd reads an {@code EnvironmentFile}. But the same parser reads {@code os-release}, and
     * {@code systemd-tmpfiles} can write that file's {@code BUILD_ID}, which it calls {@code %B}.
     */
    @Tag("integration")
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = FILES_AND_VALUES)
    void systemdReadsTheSameValues(String file, String value, @TempDir Path root) throws Exception {
        String text = file.replace('~', '\n').replace("A", "BUILD_ID");
        Files.writeString(Files.createDirectory(root.resolve("etc")).resolve("os-release"), text);
        Path rule = Files.writeString(root.resolve("rule.conf"), "f /value - - - - <%B>\n");

        ProcessResult.of(Tools.require("systemd-tmpfiles").toString(), "--create", "--root=" + root, rule.toString())
                .successfulOutput();

        assertThat(Files.readString(root.resolve("value"))).isEqualTo("<" + value.replace('~', '\n') + ">")
                .isEqualTo("<" + EnvFileParser.parse("file", text).get("BUILD_ID") + ">");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = FILES_AND_VALUES)
    void quotesEscapesAndCommentsAreParsed(String file, String value) throws LaunchFailure {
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
