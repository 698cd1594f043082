package dev.highlander.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static final String POD = """
            {"status": {"metadata": 1}, "metadata": {"labels": {"a/b~": "c"}, "uid": null, "managedFields": [{"manager": "m"}]},
             "spec": {"containers": [{"ports": [80, 81]}, {"tty": true}]}}""";

    @Test
    void scalarsAreFoundByTheirPointers() throws IOException {
        assertThat(Json.flatten(POD)).isEqualTo(Map.of("/status/metadata", "1", "/metadata/labels/a~1b~0", "c",
                "/spec/containers/0/ports/0", "80", "/spec/containers/0/ports/1", "81", "/spec/containers/1/tty",
                "true"));
    }

    @Test
    void oneFieldCanBeReadAlone() throws IOException {
        assertThat(Json.flatten(POD, "metadata")).isEqualTo(Map.of("/labels/a~1b~0", "c"));
        assertThat(Json.flatten(POD, "missing")).isEmpty();
    }

    @Test
    void aTruncatedDocumentIsRejected() {
        assertThatIOException().isThrownBy(() -> Json.flatten("{\"a\": [1, "));
    }
}
