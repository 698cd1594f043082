package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.Configuration;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.server.keys.Renewals;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.processes.ControllerParts;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionOptionsTest {
    private final ElectionOptions options = new ElectionOptions();

    @Test
    void controllersGetTheStoreByVariablesAndNotOnTheirCommandLine(@TempDir Path folder) throws IOException {
        options.databaseUrl = "postgres://me:secret@db/leases";
        ControllerGroup group = options.group(3);
        HighlanderConfig config = Configuration
                .load(Files.writeString(folder.resolve("c.yaml"), "storageType: memory"), group.flags()).config();
        assertThat(config.storageType()).isEqualTo(StorageType.DATABASE);

        try (Renewals renewals = new Renewals(new ManualTime())) {
            assertThat(new ControllerParts(config, Optional.empty(), folder, group).of(folder, renewals,
                    InstantSource.system())).hasSize(3).allSatisfy(part -> {
                        assertThat(String.join(" ", part.arguments())).doesNotContain("secret", "--storage-type");
                        assertThat(part.environment()).containsEntry("HIGHLANDER_STORAGE_TYPE", "db")
                                .containsEntry("HIGHLANDER_DATABASE_URL", options.databaseUrl);
                    });
        }
    }

    @Test
    void contradictingFlagsAreRefused() {
        assertThat(options.group(2).usesConfiguredStore()).isFalse();
        options.redisAddress = "cache:6379";
        assertThatThrownBy(() -> options.group(0)).hasMessageContaining("holds no election");
        options.type = "db";
        assertThatThrownBy(() -> options.group(2)).hasMessageContaining("choose one");
        options.type = "etcd";
        assertThatThrownBy(() -> options.group(2)).hasMessageContaining("expected redis or db");
    }
}
