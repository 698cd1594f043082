package dev.highlander.compatibility.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WitnessTest {
    private final Witness witness = new Witness();

    private void did(String replica, String key, long round, long begin, long sent, long revision) {
        witness.hear(new Effect(replica, key, round, begin, sent, sent + 10, revision).line());
    }

    @Test
    void detectsWriteBasedOnStaleVersion() {
        did("b", "x", 2, 300, 340, 7);
        did("a", "x", 1, 100, 900, 8);
        did("b", "y", 2, 300, 340, 9);
        did("a", "x", 3, 950, 990, 10);
        assertThat(witness.doubles(0, 2000)).containsExactly("did b x 2 300 340 350 7 / did a x 1 100 900 910 8");
        assertThat(witness.doubles(0, 900)).as("it happened after that span").isEmpty();
    }

    @Test
    void pauseBeforeResponseIsNotADouble() {
        witness.hear(new Effect("a", "x", 1, 100, 140, 9000, 7).line());
        did("b", "x", 2, 5000, 5040, 8);
        assertThat(witness.doubles(0, Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void effectAnswersItsChangeAndEarlierOnes() {
        witness.changed(new Witness.Change("x", 1, 100));
        witness.changed(new Witness.Change("x", 2, 150));
        witness.changed(new Witness.Change("y", 3, 200));
        did("a", "x", 2, 150, 170, 7);
        assertThat(witness.waits(0, 1000, 500)).isEqualTo(new Witness.Waits(3, 80, 300, 1));
        assertThat(witness.waits(0, 150, 500)).isEqualTo(new Witness.Waits(1, 80, 80, 0));
        assertThat(witness.done(0, 1000)).isEqualTo(1);
    }

    @Test
    void ignoresMalformedEffectLine() {
        witness.hear("did something else");
        assertThat(witness.done(0, Long.MAX_VALUE)).isZero();
    }
}
