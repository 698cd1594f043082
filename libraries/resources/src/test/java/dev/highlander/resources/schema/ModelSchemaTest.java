package dev.highlander.resources.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.SecretVolumeSource;
import io.fabric8.kubernetes.api.model.VolumeMount;
import org.junit.jupiter.api.Test;

class ModelSchemaTest {
    @Test
    void aFieldThatOurNodesWouldIgnoreIsUnknown() {
        assertThat(ModelSchema.shared(VolumeMount.class).path("properties").fieldNames()).toIterable()
                .contains("mountPath").doesNotContain("bindMountOptions");
        assertThat(ModelSchema.shared(SecretVolumeSource.class).path("properties").fieldNames()).toIterable()
                .contains("defaultMode").doesNotContain("defaultUser");
    }
}
