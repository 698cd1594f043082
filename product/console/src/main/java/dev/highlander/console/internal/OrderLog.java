package dev.highlander.console.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one line for each order that was carried out. */
public final class OrderLog {
    /** The loggers below {@code highlander} show INFO at the default log level. */
    private static final Logger log = LoggerFactory.getLogger("highlander.orders");

    private OrderLog() {}

    /**
     * Logs an order.
     *
     * @param field what the subject is, such as {@code workload} or {@code server}
     * @param message the response to the author
     */
    public static void write(Route order, String field, String subject, String author, String message) {
        log.info("event=order order={} {}={} author={} said={}", order, field, quoted(subject), quoted(author),
                quoted(message));
    }

    /** Escaped, so that a client's text cannot pose as another field or line. */
    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
