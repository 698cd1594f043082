package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientTrainingTest {
    @Test
    void everyTrainedCommandSucceedsOnTheSampleResponses() {
        assertThat(Main.run(ClientTraining.ARGUMENT)).isZero();
    }
}
