package dev.highlander.controlplane.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CallerLocaleTest {
    private static final String SAVED = "HIGHLANDER_CALLER_LC_ALL";

    @Test
    void programsGetTheLocaleThatTheLauncherWasGiven() {
        assertThat(CallerLocale.restore(Map.of("LC_ALL", "C.UTF-8", SAVED, "", "LANG", "de_CH")))
                .isEqualTo(Map.of("LANG", "de_CH"));
        assertThat(CallerLocale.restore(Map.of("LC_ALL", "C.UTF-8", SAVED, "C"))).isEqualTo(Map.of("LC_ALL", "C"));
        assertThat(CallerLocale.restore(Map.of("LC_ALL", "de_CH"))).isEqualTo(Map.of("LC_ALL", "de_CH"));
    }
}
