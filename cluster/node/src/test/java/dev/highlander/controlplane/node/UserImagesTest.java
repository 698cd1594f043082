package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserImagesTest {
    private static final Container ON_HOST = container("main", "host", "sh");

    @ParameterizedTest
    @ValueSource(strings = {"host", "highlander.invalid/host-program", "highlander", "k8-highlander:1.0",
        "registry.example.com:5000/team/k8-highlander@sha256:00"})
    void anImageThatStandsForThisMachineRuns(String image) {
        Container main = container("main", image, "sh");

        assertThat(UserImages.refusal(pod(main), main)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"busybox", "host:1", "team/host", "team/highlander", "k8-highlander/shop:1", "none"})
    void anyOtherImageWaitsWithTheRemedies(String image) {
        Container main = container("main", image, "sh");

        assertThat(UserImages.refusal(pod(main), main).orElseThrow()).contains("`" + image + "`", "--runtime docker",
                "image: host", "--runtime process");
    }

    @Test
    void oneImageKeepsTheWholePodWaiting() {
        Container other = container("other", "shop:1", "sh");
        Pod withInit = pod(ON_HOST).edit().editSpec().withInitContainers(other).endSpec().build();

        assertThat(UserImages.refusal(pod(ON_HOST, other), ON_HOST)).isPresent();
        assertThat(UserImages.refusal(withInit, ON_HOST)).isPresent();
        assertThat(UserImages.refusal(pod(ON_HOST), other)).as("an ephemeral container").isPresent();
    }

    @Test
    void theGuardMayHaveAnyImage() {
        Pod guarded = pod(ON_HOST, container("agent", "mirror/guard:1", "highlander-guard"));

        assertThat(UserImages.refusal(guarded, ON_HOST)).isEmpty();
    }

    private static Container container(String name, String image, String command) {
        return new ContainerBuilder().withName(name).withImage(image).withCommand(command).build();
    }

    private static Pod pod(Container... containers) {
        return new PodBuilder().withNewSpec().withContainers(containers).endSpec().build();
    }
}
