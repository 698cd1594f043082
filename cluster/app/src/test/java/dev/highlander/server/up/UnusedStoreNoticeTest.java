package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.config.StorageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnusedStoreNoticeTest {
    @Test
    void upSaysWhenItIgnoresTheConfiguredStore() {
        assertThat(UpCommand.unusedStoreNotice(StorageType.REDIS, 1)).get().asString()
                .contains("ignores storageType (redis, the default)", "--storage-type redis");
        assertThat(UpCommand.unusedStoreNotice(StorageType.REDIS, 0)).isEmpty();
        assertThat(UpCommand.unusedStoreNotice(StorageType.MEMORY, 1)).isEmpty();
    }

    @Test
    void aFileWithOnlyWorkloadsNamesNoStore(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("config.yaml");

        assertThat(UpCommand.namesStore(Files.writeString(file, "workloads: {}"))).isFalse();
        assertThat(UpCommand.namesStore(Files.writeString(file, "storageType: redis"))).isTrue();
        assertThat(UpCommand.namesStore(Files.writeString(file, "redis: {addr: 'localhost:6379'}"))).isTrue();
    }
}
