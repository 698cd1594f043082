package dev.highlander.app.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private final StringWriter printed = new StringWriter();
    private final LogTail tail = new LogTail(new PrintWriter(printed), false);

    @Test
    void eachLineIsPrintedOnceEvenIfTimesAreEqualOrOutOfOrder() throws IOException {
        read("1Z a", "2.5Z b", "2.5Z b");
        assertThat(tail.from()).contains("2027-03-01T12:00:02Z");
        read("2.5Z b", "2.5Z b", "2.5Z b", "2.4Z c", "3Z d");
        read("1Z a", "2.4Z c", "3Z d");

        assertThat(printed).hasToString("a\nb\nb\nb\nc\nd\n");
    }

    @Test
    void coloursAndProgressBarsStayAndOtherControlSequencesAreEscaped() throws IOException {
        read("1Z \033[31mred\033[0m", "2Z 10%\r99%", "3Z \033]0;title\007");

        assertThat(printed).hasToString("\033[31mred\033[0m\n10%\r99%\n\\u001b]0;title\\u0007\n");
    }

    private void read(String... lines) throws IOException {
        String log = Stream.of(lines).map(line -> "2027-03-01T12:00:0" + line + "\n").collect(Collectors.joining());
        tail.printNew(new ByteArrayInputStream(log.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aBurstThatIsTooLargeToRememberIsPrintedOnce() throws Exception {
        StringWriter printed = new StringWriter();
        LogTail burst = new LogTail(new PrintWriter(printed), false);
        for (int lines : List.of(60_000, 70_000, 70_000)) {
            burst.printNew(new ByteArrayInputStream(
                    IntStream.range(0, lines).mapToObj(i -> "2027-03-01T12:00:00.1Z " + i + "\n")
                            .collect(Collectors.joining()).getBytes(UTF_8)));
        }
        assertThat(printed.toString().lines().map(Integer::valueOf).toList())
                .isEqualTo(IntStream.range(0, 70_000).boxed().toList());
    }

    @Test
    void aLongLineIsPrintedWholeAndOnce() throws IOException {
        String text = "x".repeat(3_000_000) + "\n";
        for (int poll = 0; poll < 2; poll++) {
            tail.printNew(
                    new ByteArrayInputStream(("2027-01-01T00:00:00.5Z " + text).getBytes(StandardCharsets.UTF_8)));
        }
        assertThat(printed.toString()).hasSize(text.length()).containsOnlyOnce("\n");
    }
}
