package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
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
}
