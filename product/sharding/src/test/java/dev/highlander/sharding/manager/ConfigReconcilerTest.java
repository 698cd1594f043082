package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConfigReconcilerTest {
    @Test
    void theScaledEventExplainsItsReason() {
        assertThat(ConfigReconciler.scaledMessage(0, 2, "Bounds"))
                .isEqualTo("from 0 to 2 workers, to stay between minShards and maxShards (Bounds)");
        assertThat(ConfigReconciler.scaledMessage(2, 4, "Load"))
                .isEqualTo("from 2 to 4 workers, because of their mean load (Load)");
    }
}
