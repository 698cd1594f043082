package dev.highlander.controlplane.node;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import io.fabric8.kubernetes.api.model.Container;

class NonRootTest {
    private final Pod pod = new PodBuilder().withNewSpec().withNewSecurityContext().withRunAsNonRoot(true)
            .endSecurityContext().endSpec().build();

    @Test
    void anImageWithANumericUserKeepsIt() throws Exception {
        assertThat(Launches.runAs(pod, new Container(), Optional.of("65532")).uid()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "00", "+0", "root", "nobody"})
    void anImageThatMayRunAsRootIsRefused(String user) {
        assertThatThrownBy(() -> Launches.runAs(pod, new Container(), Optional.of(user)))
                .hasMessageContainingAll("runAsNonRoot", user);
    }
}
