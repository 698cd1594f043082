package dev.highlander.app.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.config.StorageType;
import org.junit.jupiter.api.Test;

class UnusedStoreNoticeTest {
    @Test
    void upSaysWhenItIgnoresTheConfiguredStore() {
        assertThat(UpCommand.unusedStoreNotice(StorageType.REDIS, 1)).get().asString()
                .contains("ignores storageType (redis, the default)", "--storage-type redis");
        assertThat(UpCommand.unusedStoreNotice(StorageType.REDIS, 0)).isEmpty();
        assertThat(UpCommand.unusedStoreNotice(StorageType.MEMORY, 1)).isEmpty();
    }
}
