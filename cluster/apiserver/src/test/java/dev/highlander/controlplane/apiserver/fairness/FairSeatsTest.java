package dev.highlander.controlplane.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.fairness.FairSeats.Outcome;
import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A flooding client and a client with one request compete for a single seat. */
class FairSeatsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final FairSeats seats = new FairSeats(1, 10, Duration.ZERO, new ManualTime());
    private final BlockingQueue<String> seated = new LinkedBlockingQueue<>();

    private Thread wait(String client, int place) {
        Thread thread = Thread.startVirtualThread(() -> {
            try {
                if (seats.take(client, LONG) == Outcome.SEATED) {
                    seated.add(client);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        await().atMost(LONG).until(() -> seats.waiting() == place);
        return thread;
    }

    @Test
    void aStormOfOneClientDelaysAnotherByOneTurn() throws Exception {
        assertThat(seats.take("storm", LONG)).isEqualTo(Outcome.SEATED);
        for (int i = 1; i <= 5; i++) {
            wait("storm", i);
        }
        wait("calm", 6);

        List<String> order = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            seats.leave();
            order.add(String.valueOf(seated.poll(30, TimeUnit.SECONDS)));
        }
        assertThat(order).containsExactly("storm", "calm", "storm", "storm", "storm", "storm");
        assertThat(seats.waiting()).isZero();
    }

    @Test
    void aFullQueueRefusesItsOwnClientOnly() throws Exception {
        assertThat(seats.take("storm", LONG)).isEqualTo(Outcome.SEATED);
        for (int i = 1; i <= 10; i++) {
            wait("storm", i);
        }
        assertThat(seats.take("storm", LONG)).isEqualTo(Outcome.QUEUE_FULL);
        assertThat(seats.take("calm", Duration.ZERO)).isEqualTo(Outcome.TIME_OUT);
        assertThat(seats.waiting()).isEqualTo(10);
    }

    @Test
    void interruptedOrTimedOutWaiterHoldsNoSeat() throws Exception {
        assertThat(seats.take("a", LONG)).isEqualTo(Outcome.SEATED);
        Thread waiting = wait("b", 1);
        waiting.interrupt();
        waiting.join();
        assertThat(seats.waiting()).isZero();
        assertThat(seats.take("c", Duration.ofNanos(1))).isEqualTo(Outcome.TIME_OUT);
        seats.leave();
        assertThat(seats.take("d", Duration.ZERO)).isEqualTo(Outcome.SEATED);
    }
}
