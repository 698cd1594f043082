package dev.highlander.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.reconcile.EventCorrelator.Decision;
import dev.highlander.reconcile.EventCorrelator.Occurrence;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EventCorrelatorTest {
    private final EventCorrelator correlator = new EventCorrelator();

    @Test
    void theSameOccurrenceRaisesTheCountOfItsEvent() {
        assertThat(correlator.decide(occurrence("pulled"), 0)).isInstanceOf(Decision.Create.class);
        correlator.stored(occurrence("pulled"), "pod.1", 1, 0);
        assertThat(correlator.decide(occurrence("pulled"), 5)).isEqualTo(new Decision.Count("pod.1", 2));
        correlator.stored(occurrence("pulled"), "pod.1", 2, 5);
        assertThat(correlator.decide(occurrence("pulled"), 6)).isEqualTo(new Decision.Count("pod.1", 3));
        assertThat(correlator.decide(occurrence("other"), 7)).isInstanceOf(Decision.Create.class);
    }

    @Test
    void recreatesExpiredOrLostEvent() {
        correlator.stored(occurrence("pulled"), "pod.1", 1, 0);
        assertThat(correlator.decide(occurrence("pulled"), EventCorrelator.TTL.toNanos() + 1))
                .isInstanceOf(Decision.Create.class);

        correlator.stored(occurrence("pulled"), "pod.2", 1, 0);
        correlator.lost(occurrence("pulled"));
        assertThat(correlator.decide(occurrence("pulled"), 1)).isInstanceOf(Decision.Create.class);
    }

    @Test
    void anObjectThatFloodsIsCutOffAndComesBackSlowly() {
        for (int i = 0; i < EventCorrelator.BURST; i++) {
            assertThat(correlator.decide(occurrence("m" + i), 0)).isInstanceOf(Decision.Create.class);
        }
        assertThat(correlator.decide(occurrence("one more"), 0)).isInstanceOf(Decision.Drop.class);
        assertThat(correlator.decide(occurrence("one more"), Duration.ofMinutes(5).toNanos()))
                .isInstanceOf(Decision.Create.class);
        assertThat(correlator.decide(occurrence("and another"), Duration.ofMinutes(5).toNanos()))
                .isInstanceOf(Decision.Drop.class);
    }

    private static Occurrence occurrence(String message) {
        return new Occurrence("uid", NamespacedName.of("ns", "pod"), "Pod", "Normal", "Pulled", message);
    }
}
