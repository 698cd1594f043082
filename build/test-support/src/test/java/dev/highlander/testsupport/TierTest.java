package dev.highlander.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class TierTest {
    private String defaultTimeout = "";

    @RegisterExtension
    final BeforeEachCallback readTimeout = (ExtensionContext context) -> defaultTimeout = context
            .getConfigurationParameter("junit.jupiter.execution.timeout.default").orElse("none");

    @Test
    void theSlowestTagDecides() {
        assertThat(Tier.of(List.of("conformance"))).isEqualTo(Tier.UNIT);
        assertThat(Tier.of(List.of("conformance", "integration"))).isEqualTo(Tier.INTEGRATION);
        assertThat(Tier.of(List.of("integration", "long"))).isEqualTo(Tier.LONG);
    }

    @Test
    void everyTestHasATimeout() {
        assertThat(defaultTimeout).matches("[0-9]+m");
    }

    @Test
    void aUnitTestGetsNoServerAndNoTool(@TempDir Path folder) {
        assertThatThrownBy(PostgresServer::start).hasMessageContaining("add @Tag(\"integration\")");
        assertThatThrownBy(() -> RedisServer.start(folder)).hasMessageContaining("add @Tag(\"integration\")");
        assertThatThrownBy(() -> Tools.require("sh")).hasMessageContaining("must not use sh");
    }

    @Test
    @Tag("integration")
    void anIntegrationTestGetsAToolOrIsSkipped() {
        assertThat(Tools.require("sh")).isExecutable();
        assertThatThrownBy(() -> Tools.require("no-such-tool")).isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("no-such-tool is not on the PATH");
    }
}
