package dev.highlander.app.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LogTailTest {
    private final StringWriter printed = new StringWriter();
    private final LogTail tail = new LogTail(new LinePrinter(new PrintWriter(printed)), false,
            LogTail.Unfinished.PRINTED);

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
        LogTail burst = new LogTail(new LinePrinter(new PrintWriter(printed)), false, LogTail.Unfinished.PRINTED);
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

    @Test
    void anUnfinishedLineIsContinued() throws IOException {
        for (String text : List.of("1Z a\n1Z lock", "1Z a\n1Z lock", "1Z a\n2Z lock...")) {
            tail.printNew(log(text));
        }
        assertThat(printed).hasToString("a\nlock...");

        tail.printNew(log("1Z a\n3Z lock... done\n3Z next"));
        tail.printNew(log("3Z lock... done\n4Z error\n3Z next"));
        tail.printNew(log("4Z error\n5Z next step\n"));

        assertThat(printed).hasToString("a\nlock... done\nnext\nerror\nnext step\n");
    }

    @Test
    void aLineThatIsHeldBackIsPrintedWhenItOrTheLogEnds() throws IOException {
        LogTail whole = new LogTail(new LinePrinter(new PrintWriter(printed)), false, LogTail.Unfinished.HELD_BACK);
        whole.printNew(log("1Z lock"));
        whole.printNew(log("2Z error\n3Z lock done\n3Z last"));
        assertThat(printed).hasToString("error\nlock done\n");

        whole.printLast(log("3Z lock done\n3Z last"), Instant.MAX);
        whole.printLast(log("3Z lock done\n3Z last"), Instant.MAX);

        assertThat(printed).hasToString("error\nlock done\nlast\n");
    }

    @ParameterizedTest
    @EnumSource
    void aLongLineThatGrowsBetweenPollsIsPrintedWhole(LogTail.Unfinished unfinished) throws IOException {
        LogTail growing = new LogTail(new LinePrinter(new PrintWriter(printed)), false, unfinished);
        String text = IntStream.range(0, 500_000).mapToObj(Integer::toString).collect(Collectors.joining()) + "\n";
        for (int length : List.of(20_000, 1_500_000, 2_500_000, text.length(), text.length())) {
            growing.printNew(log("1Z " + text.substring(0, length)));
        }
        assertThat(printed.toString().hashCode()).isEqualTo(text.hashCode());
    }

    /** Each line begins with the end of its timestamp. */
    private static InputStream log(String text) {
        return new ByteArrayInputStream(text.replaceAll("(?m)^", "2027-03-01T12:00:0").getBytes(UTF_8));
    }
}
