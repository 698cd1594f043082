package dev.highlander.operator.sdk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import org.junit.jupiter.api.Test;

class SdkApiTest {
    @Test
    void anSdkWithoutTheHooksIsRefused() {
        assertThatThrownBy(() -> SdkApi.of("5.9.0", Runnable.class)).isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("Java Operator SDK 5.9.0", "reconciliationStarted", "from 5.2 to 5.5");
    }

    @Test
    void anotherMajorVersionIsRefused() {
        assertThatThrownBy(() -> SdkApi.of("6.0.0", Metrics.class)).hasMessageContaining("major version");
    }
}
