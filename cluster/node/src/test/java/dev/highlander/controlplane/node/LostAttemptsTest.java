package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.PodUid;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostAttemptsTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");

    @ParameterizedTest
    @CsvSource(textBlock = """
            # last attempt on the disk, its id, its reason, whether the claimed attempt 1 is lost
            0, 12-34, Error,                  true
            1, '',    ContainerStatusUnknown, true
            1, 12-34, ContainerStatusUnknown, false
            1, '',    StartError,             false
            1, 12-34, Completed,              false
            2, '',    ContainerStatusUnknown, false
            """)
    void anAttemptIsLostIfItsFilesAreMissingOrEmpty(int number, String id, String reason, boolean isLost) {
        Pod pod = NodeFixture.pod("run", "true").editMetadata().withUid("uid").endMetadata().editSpec()
                .withRestartPolicy("Never").endSpec().withNewStatus().endStatus().build();
        ContainerState onDisk = new ContainerState.Exited(attempt(number), 0, id, NOW, NOW, 1, reason, "");
        Map<String, ContainerHistory> known = Map.of("main", new ContainerHistory(onDisk, Optional.empty()));
        LostAttempts lost = new LostAttempts();

        lost.find(pod, Map.of("main", 1), known, NOW);

        assertThat(lost.refusal(pod).isPresent()).isEqualTo(isLost);
        assertThat(lost.addToEarlierBoot(Set.of())).isEqualTo(isLost ? Set.of(attempt(1)) : Set.of());
        assertThat(lost.addTo(known).values()).map(history -> history.current().attempt())
                .containsExactly(attempt(isLost ? 1 : number));
    }

    private static Attempt attempt(int number) {
        return new Attempt(new PodUid("uid"), "main", number);
    }
}
