package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComponentLeasesTest {
    private static final String TTL = "HIGHLANDER_LEADER_LOCK_TTL";

    @ParameterizedTest
    @CsvSource({"'', 15000", "500ms, 5000", "5, 5000", "7500ms, 7500", "10s, 10000", "1m, 15000"})
    void theControllersTtlAppliesBetweenFiveAndFifteenSeconds(String text, long millis) {
        assertThat(ComponentLeases.ttl("kube-scheduler", Map.of(TTL, text))).hasMillis(millis);
        assertThat(ComponentLeases.ttl("kube-controller-manager", Map.of(TTL, text))).hasMillis(millis);
    }

    @Test
    void raftsDefaultShortensNothing() {
        assertThat(ComponentLeases.ttl("kube-scheduler", Map.of("HIGHLANDER_STORAGE_TYPE", "raft"))).hasSeconds(15);
    }

    @Test
    void theShardManagerKeepsItsLease() {
        assertThat(ComponentLeases.ttl("shard-manager", Map.of(TTL, "5s"))).hasSeconds(15);
    }

    @Test
    void aMalformedTtlIsRefused() {
        assertThatThrownBy(() -> ComponentLeases.ttl("kube-scheduler", Map.of(TTL, "soon")))
                .isInstanceOf(UserError.class).hasMessageContaining(TTL + ": found `soon`");
    }
}
