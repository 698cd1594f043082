package dev.highlander.controlplane.controllers.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class SlicePlanTest {
    private static final ObjectMeta LIKE = new ObjectMetaBuilder().withNamespace("ns").withGenerateName("s-")
            .addToLabels(SliceWriter.SERVICE, "s").addNewOwnerReference().withKind("Service").withUid("u")
            .endOwnerReference().build();
    private static final SliceShape WEB = shape(80);

    private final Map<String, EndpointSlice> stored = new TreeMap<>();
    private int made;
    private int writes;

    @Test
    void endpointsFillOneSliceAndThenAnother() {
        settle(Map.of(WEB, endpoints(0, 250)));
        assertThat(sizes()).containsExactly(50, 100, 100);
    }

    @Test
    void oneChangedEndpointCostsOneWrite() {
        settle(Map.of(WEB, endpoints(0, 250)));
        List<Endpoint> changed = new ArrayList<>(endpoints(0, 250));
        changed.set(7,
                new EndpointBuilder(changed.get(7)).withNewConditions().withReady(false).endConditions().build());
        writes = 0;
        settle(Map.of(WEB, changed));
        assertThat(writes).isEqualTo(1);
    }

    @Test
    void addsEndpointToSliceThatIsUpdatedAnyway() {
        settle(Map.of(WEB, endpoints(0, 150)));
        writes = 0;
        settle(Map.of(WEB, Stream.concat(endpoints(1, 150).stream(), endpoints(200, 201).stream()).toList()));
        assertThat(writes).isEqualTo(1);
    }

    @Test
    void anEmptySliceStaysWhenThereIsNothingElse() {
        settle(Map.of(WEB, endpoints(0, 1)));
        String name = stored.keySet().iterator().next();
        settle(Map.of());
        assertThat(stored).containsOnlyKeys(name);
        assertThat(sizes()).containsExactly(0);
        writes = 0;
        settle(Map.of());
        assertThat(writes).isZero();
    }

    @Test
    void theSlicesOfAnEarlierServiceOfThatNameAreNotTakenOver() {
        EndpointSlice other = new EndpointSliceBuilder().withNewMetadata().withName("old").addNewOwnerReference()
                .withUid("v").endOwnerReference().endMetadata().withAddressType("IPv4").build();
        SlicePlan plan = SlicePlan.of(Map.of(WEB, endpoints(0, 1)), List.of(other), LIKE, null, true);
        assertThat(plan.deleted()).containsExactly(other);
        assertThat(plan.created()).hasSize(1);
    }

    @Property(seed = "1", tries = 200)
    void howeverPodsChangeTheSlicesHoldExactlyThem(
            @ForAll @Size(min = 1, max = 6) List<@IntRange(max = 320) Integer> sizes,
            @ForAll @IntRange(max = 100) int step, @ForAll boolean two) {
        for (int i = 0; i < sizes.size(); i++) {
            Map<SliceShape, List<Endpoint>> wanted = two && i % 2 == 1
                    ? Map.of(WEB, endpoints(i * step, i * step + sizes.get(i)), shape(443), endpoints(0, 3))
                    : Map.of(WEB, endpoints(i * step, i * step + sizes.get(i)));
            settle(wanted);
            wanted.forEach((shape, endpoints) -> assertThat(stored.values().stream()
                    .filter(slice -> SliceShape.of(slice).equals(shape))
                    .flatMap(slice -> slice.getEndpoints().stream()))
                    .containsExactlyInAnyOrderElementsOf(endpoints));
            assertThat(sizes()).allSatisfy(size -> assertThat(size).isLessThanOrEqualTo(SlicePlan.MOST_ENDPOINTS));
            writes = 0;
            settle(wanted);
            assertThat(writes).as("writes when nothing has changed").isZero();
        }
    }

    /** Applies the plan, as the controller would. */
    private void settle(Map<SliceShape, List<Endpoint>> wanted) {
        SlicePlan plan = SlicePlan.of(wanted, List.copyOf(stored.values()), LIKE, null, true);
        plan.created().forEach(slice -> {
            String name = "s-" + made++;
            stored.put(name, new EndpointSliceBuilder(slice).editMetadata().withName(name).endMetadata().build());
        });
        plan.updated().forEach(slice -> stored.put(slice.getMetadata().getName(), slice));
        plan.deleted().forEach(slice -> stored.remove(slice.getMetadata().getName()));
        writes += plan.created().size() + plan.updated().size() + plan.deleted().size();
    }

    private List<Integer> sizes() {
        return stored.values().stream().map(slice -> slice.getEndpoints().size()).sorted(Comparator.naturalOrder())
                .toList();
    }

    private static List<Endpoint> endpoints(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> new EndpointBuilder().withAddresses("10.0." + i / 256 + "." + i % 256)
                        .withNewTargetRef().withUid("pod-" + i).endTargetRef().build())
                .toList();
    }

    private static SliceShape shape(int port) {
        EndpointPort one = new EndpointPortBuilder().withName("").withPort(port).withProtocol("TCP").build();
        return new SliceShape(SliceShape.IPV4, List.of(one));
    }
}
