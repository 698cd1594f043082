package dev.highlander.controlplane.node.pressure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A kubelet's rules, by its own examples. */
class EvictionsTest {
    private static final long MIB = 1 << 20;
    private static final Instant NOON = Instant.parse("2025-01-01T12:00:00Z");
    private static final Map<Signal, Reserve> PLENTY = Map.of(Signal.MEMORY, new Reserve(1000 * MIB, 4000 * MIB),
            Signal.DISK, new Reserve(500 * MIB, 1000 * MIB));
    private static final Map<Signal, Reserve> LITTLE_MEMORY = Map.of(Signal.MEMORY, new Reserve(50 * MIB, 4000 * MIB));

    private static PodUse use(String name, int priority, String request, long used) {
        Pod pod = new PodBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata().withNewSpec()
                .withPriority(priority).addNewContainer().withName("main").withNewResources()
                .addToRequests("memory", new Quantity(request)).endResources().endContainer().endSpec().build();
        return new PodUse(pod, Map.of("main", used), Map.of());
    }

    private static String first(PodUse... uses) {
        return Evictions.first(Signal.MEMORY, List.of(uses)).map(use -> use.pod().getMetadata().getName()).orElse("");
    }

    @Test
    void evictsByExceededRequestThenPriorityThenUsage() {
        assertThat(first(use("modest", 0, "100Mi", 90 * MIB), use("greedy", 1000, "10Mi", 20 * MIB)))
                .isEqualTo("greedy");
        assertThat(first(use("important", 10, "0", 90 * MIB), use("unimportant", 0, "0", MIB)))
                .isEqualTo("unimportant");
        assertThat(first(use("small", 0, "0", MIB), use("large", 0, "0", 2 * MIB))).isEqualTo("large");
        assertThat(first(use("critical", 2_000_000_000, "0", 90 * MIB))).isEmpty();
    }

    @Test
    void theMessageIsAKubelets() {
        Pressure pressure = Pressure.NONE.next(Thresholds.OF_A_NODE, LITTLE_MEMORY, NOON);
        assertThat(pressure.urgent()).contains(Signal.MEMORY);
        assertThat(Evictions.message(Signal.MEMORY, pressure, use("p", 0, "10Mi", 90 * MIB + 4096))).isEqualTo(
                "The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. "
                        + "Container main was using 92164Ki, request is 10Mi, has larger consumption of memory. ");
    }

    @Test
    void theConditionOutlastsTheLackByFiveMinutes() {
        Pressure low = Pressure.NONE.next(Thresholds.OF_A_NODE, LITTLE_MEMORY, NOON);
        Pressure after = low.next(Thresholds.OF_A_NODE, PLENTY, NOON.plusSeconds(299));
        assertThat(after.urgent()).isEmpty();
        assertThat(after.told()).containsExactly(Signal.MEMORY);
        assertThat(after.next(Thresholds.OF_A_NODE, PLENTY, NOON.plusSeconds(300)).told()).isEmpty();
    }

    @Test
    void admissionUnderPressureDependsOnQosAndSignal() {
        Pod greedy = new PodBuilder(use("p", 0, "0", 0).pod()).withNewStatus().withQosClass("BestEffort").endStatus()
                .build();
        Pod modest = new PodBuilder(greedy).withNewStatus().withQosClass("Burstable").endStatus().build();
        assertThat(Evictions.objection(greedy, Set.of())).isEmpty();
        assertThat(Evictions.objection(greedy, Set.of(Signal.MEMORY)))
                .contains("The node had condition: [MemoryPressure]. ");
        assertThat(Evictions.objection(modest, Set.of(Signal.MEMORY))).isEmpty();
        assertThat(Evictions.objection(modest, Set.of(Signal.MEMORY, Signal.DISK)))
                .contains("The node had condition: [DiskPressure MemoryPressure]. ");
    }

    @Test
    void namesTheExceededStorageLimit() {
        Pod pod = new PodBuilder().withNewMetadata().withName("p").endMetadata().withNewSpec().addNewContainer()
                .withName("main").withNewResources().addToLimits("ephemeral-storage", new Quantity("1Mi"))
                .endResources().endContainer().addNewVolume().withName("cache").withNewEmptyDir()
                .withSizeLimit(new Quantity("2Mi")).endEmptyDir().endVolume().endSpec().build();
        assertThat(Evictions.isBounded(pod)).isTrue();
        assertThat(Evictions.overrun(new PodUse(pod, Map.of("main", 1024L), Map.of("cache", 1024L)))).isEmpty();
        assertThat(Evictions.overrun(new PodUse(pod, Map.of(), Map.of("cache", 3 * MIB))))
                .contains("Usage of EmptyDir volume \"cache\" exceeds the limit \"2Mi\". ");
        assertThat(Evictions.overrun(new PodUse(pod, Map.of("main", 2 * MIB), Map.of())))
                .contains("Container main exceeded its local ephemeral storage limit \"1Mi\". ");
        assertThat(Evictions.overrun(new PodUse(pod, Map.of("main", MIB), Map.of("cache", MIB))))
                .contains("Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. ");
    }

    @Test
    void thresholdsAreReadAsAKubeletDoes() {
        assertThat(Thresholds.parse("memory.available<1.5Gi,nodefs.available<5%").limits())
                .isEqualTo(Map.of(Signal.MEMORY, "1.5Gi", Signal.DISK, "5%"));
        assertThat(Thresholds.parse("").limits()).isEmpty();
        for (String wrong : List.of("memory<1Gi", "memory.available", "memory.available<much", "nodefs.available<120%",
                "memory.available<100Mi,")) {
            assertThatThrownBy(() -> Thresholds.parse(wrong)).isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected memory.available<100Mi");
        }
    }
}
