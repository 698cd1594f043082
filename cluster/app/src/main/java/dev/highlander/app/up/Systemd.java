package dev.highlander.app.up;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The readiness protocol of a unit with {@code Type=notify}. Java has no Unix datagram sockets, so systemd-notify(1) sends the message. */
final class Systemd {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Systemd() {}

    /** Reports that the start is complete; does nothing outside such a unit. */
    static void notifyReady() throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        ProgramResult result = ProgramResult
                .of(new ProcessBuilder("systemd-notify", "--ready").redirectErrorStream(true), TIMEOUT);
        if (result.exitCode() != 0) {
            LOG.warn("systemd-notify --ready failed: exitCode={} output={}", result.exitCode(),
                    result.output().strip());
        }
    }
}
