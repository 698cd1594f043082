package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InheritedVariablesTest {
    @ParameterizedTest
    @ValueSource(strings = {"HIGHLANDER_STORE", "UP_OPTIONS", "https_proxy", "JAVA_TOOL_OPTIONS", "NOTIFY_SOCKET",
        "HOME"})
    void withholdsTheVariablesOfUpItself(String name) {
        assertThat(new InheritedVariables(Map.of(name, "own", "APP_" + name, "shared"), false).get())
                .containsOnlyKeys("APP_" + name);
    }

    @Test
    void aDatabaseLoginIsWithheldOnlyIfTheStoreReadsIt() {
        Map<String, String> login = Map.of("PGPASSWORD", "secret");

        assertThat(new InheritedVariables(login, true).get()).isEmpty();
        assertThat(new InheritedVariables(login, false).get()).isEqualTo(login);
    }
}
