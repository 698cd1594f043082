package dev.highlander.server.up;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What {@code up} does differently as a systemd unit. */
final class Systemd {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Written by the script {@code systemd/upgrade-up}. */
    private static final Path UPGRADE_REQUEST = Path.of("/run/highlander-up.upgrade");

    private Systemd() {}

    /** Tells a unit with {@code Type=notify} that the start is complete. Java has no Unix datagram sockets, so systemd-notify(1) sends the message. */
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

    /** Whether this stop is for an upgrade. The request names one invocation of the unit, so no later process can act on it. */
    static boolean isUpgrading() {
        String invocation = System.getenv("INVOCATION_ID");
        try {
            return invocation != null && Files.exists(UPGRADE_REQUEST)
                    && Files.readString(UPGRADE_REQUEST).strip().equals(invocation);
        } catch (IOException e) {
            LOG.warn("cannot read {}, so all programs are stopped: {}", UPGRADE_REQUEST, e.toString());
            return false;
        }
    }
}
