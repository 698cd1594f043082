package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class BriefExceptionsTest {
    @Test
    void causesReplaceTheStackOnlyOnRequest() {
        LoggerContext context = new LoggerContext();
        context.getLogger("ROOT").setLevel(Level.WARN);
        BriefExceptions converter = new BriefExceptions();
        converter.setContext(context);
        converter.start();
        LoggingEvent event = new LoggingEvent("", context.getLogger("test"), Level.WARN, "failed",
                new IllegalStateException("cannot write", new IOException("disk full")), null);
        assertThat(converter.convert(event)).contains("\tat ");

        BriefExceptions.begin(context);

        assertThat(converter.convert(event))
                .isEqualTo(": IllegalStateException: cannot write: IOException: disk full\n");
    }
}
