package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class Fabric8VersionTest {
    @Test
    void aVersionWithJackson3IsRefusedWithTheRemedy() {
        assertThatCode(() -> Informers.requireFabric8("7.3.1")).doesNotThrowAnyException();
        assertThatThrownBy(() -> Informers.requireFabric8("8.0.0")).hasMessageContainingAll("need fabric8 7", "8.0.0",
                "kubernetes-client-bom");
    }
}
