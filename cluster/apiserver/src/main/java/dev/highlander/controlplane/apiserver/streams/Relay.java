package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies bytes between two connections. */
public final class Relay {
    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
    private static final Duration HALF_CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int BUFFER = 32 << 10;

    private Relay() {}

    /**
     * Copies in both directions until both have ended or one fails, then closes both connections. A half-close is
     * propagated, because some protocols depend on it. Once the service has finished sending, the client has ten
     * seconds to finish.
     */
    public static void run(Duplex client, Duplex service) {
        CountDownLatch clientEnded = new CountDownLatch(1);
        Thread back = Thread.ofVirtual().name(Thread.currentThread().getName() + "-back").start(() -> {
            if (!copy(service.input(), client.output()) || !ends(clientEnded)) {
                client.close();
                service.close();
            }
        });
        try (client; service) {
            if (!copy(client.input(), service.output())) {
                client.close();
                service.close();
            }
            clientEnded.countDown();
            back.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean ends(CountDownLatch client) {
        try {
            return client.await(HALF_CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Copies until end of stream and closes the destination. Returns false on an I/O error. */
    private static boolean copy(InputStream from, OutputStream to) {
        byte[] buffer = new byte[BUFFER];
        try (to) {
            for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
                to.write(buffer, 0, count);
                to.flush();
            }
            return true;
        } catch (IOException e) {
            LOG.debug("event=relay-ends", e);
            return false;
        }
    }
}
