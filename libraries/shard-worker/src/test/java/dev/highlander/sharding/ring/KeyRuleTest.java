package dev.highlander.sharding.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRuleTest {
    /** From the test vectors that the hash's authors publish. */
    @ParameterizedTest
    @CsvSource({"'', cbf29ce484222325", "a, af63dc4c8601ec8c", "foobar, 85944171f73967e8"})
    void theHashIsTheOneThatApiServersUse(String text, String hash) {
        assertThat(Long.toHexString(KeyRule.hash(text))).isEqualTo(hash);
    }

    @Test
    void positionIsUpperHalfOfUidHash() {
        GenericKubernetesResource object = object("default", "web-1");
        assertThat(KeyRule.parse("uid").position(object))
                .isEqualTo(KeyRule.hash("0f9b0c5e-5a8e-4a53-9d5a-3a2f3c9c4d11") >>> 32);
    }

    @Test
    void namesThatDifferInTheLastLetterOnlyComeFarApart() {
        Set<Integer> slots = new TreeSet<>();
        for (int i = 0; i < 10; i++) {
            slots.add(SlotSet.slotOf(KeyRule.parse("name").position(object("default", "team-" + i))) / 1024);
        }
        assertThat(slots).as("sixteenths of the ring").hasSizeGreaterThan(5);
    }

    @Test
    void eachRuleExtractsItsKey() {
        GenericKubernetesResource object = object("default", "web-1");
        object.getMetadata().setLabels(Map.of("tenant", "t-7"));
        object.setAdditionalProperty("spec", Map.of("customer", "acme"));
        assertThat(KeyRule.parse("namespace").keyOf(object)).isEqualTo("default");
        assertThat(KeyRule.parse("name").keyOf(object)).isEqualTo("web-1");
        assertThat(KeyRule.parse("namespace/name").keyOf(object)).isEqualTo("default/web-1");
        assertThat(KeyRule.parse("label:tenant").keyOf(object)).isEqualTo("t-7");
        assertThat(KeyRule.parse("label:other").keyOf(object)).isEmpty();
        assertThat(KeyRule.parse("path:.spec.customer").keyOf(object)).isEqualTo("acme");
        assertThat(KeyRule.parse("path:.spec.nothing").keyOf(object)).isEmpty();
        assertThatThrownBy(() -> KeyRule.parse("owner")).hasMessageContaining("`owner`").hasMessageContaining("uid");
    }

    private static GenericKubernetesResource object(String namespace, String name) {
        GenericKubernetesResource object = new GenericKubernetesResource();
        object.setMetadata(new ObjectMetaBuilder().withNamespace(namespace).withName(name)
                .withUid("0f9b0c5e-5a8e-4a53-9d5a-3a2f3c9c4d11").build());
        return object;
    }
}
