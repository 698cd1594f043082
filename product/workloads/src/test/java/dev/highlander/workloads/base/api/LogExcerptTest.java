package dev.highlander.workloads.base.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogExcerptTest {
    private static final String TIME = "2027-03-01T12:00:00.123456789Z ";

    @Test
    void aShortLogIsKeptWhole() {
        assertThat(LogExcerpt.of(TIME + "one\n" + TIME + "two", 1000)).isEqualTo(TIME + "one\n" + TIME + "two\n");
        assertThat(LogExcerpt.of("", 1000)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1,1", "1,100000", "2000,7", "2000,100000"})
    void aLongLogKeepsHeadAndTailAndMarksTheCut(int lineLength, int chunk) {
        String log = TIME + "no such column\n" + (TIME + "😀".repeat(lineLength) + "\n").repeat(50) + TIME
                + "the end\n";
        LogExcerpt excerpt = new LogExcerpt(1000);
        for (int i = 0; i < log.length(); i += chunk) {
            excerpt.append(log.substring(i, Math.min(log.length(), i + chunk)));
        }

        assertThat(excerpt.text()).hasSizeLessThan(1150).startsWith(TIME + "no such column\n")
                .containsOnlyOnce("output omitted").endsWith(TIME + "the end\n");
        assertThat(excerpt.text().lines())
                .allMatch(line -> line.startsWith(TIME) && StandardCharsets.UTF_8.newEncoder().canEncode(line));
    }
}
