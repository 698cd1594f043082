package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainLogTest {
    @ParameterizedTest
    @CsvSource({"DEBUG, INFO", "INFO, INFO", "ERROR, ERROR"})
    void onlyHighlanderLogsAtDebug(String chosen, String ofDrivers) {
        LoggerContext context = new LoggerContext();
        PlainLog.setLevel(context, Level.TRACE);

        PlainLog.setLevel(context, Level.valueOf(chosen));

        assertThat(context.getLogger(PlainLog.class).getEffectiveLevel()).hasToString(chosen);
        assertThat(context.getLogger("io.lettuce.core.protocol").getEffectiveLevel()).hasToString(ofDrivers);
    }
}
