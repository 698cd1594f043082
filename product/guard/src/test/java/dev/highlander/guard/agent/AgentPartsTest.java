package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.Map;
import org.junit.jupiter.api.Test;

class AgentPartsTest {
    @Test
    void aSetThatWasInjectedForOneOrdinalStartsNoOtherAgent() {
        Map<String, String> onlyFirst = Map.of("GUARD_ORDINAL", "0");
        assertThatNoException().isThrownBy(() -> AgentParts.checkOrdinal(onlyFirst, "db-0"));
        assertThatNoException().isThrownBy(() -> AgentParts.checkOrdinal(Map.of(), "db-10"));
        assertThatIOException().isThrownBy(() -> AgentParts.checkOrdinal(onlyFirst, "db-10"))
                .withMessageContainingAll("db-10", "inject it again");
    }
}
