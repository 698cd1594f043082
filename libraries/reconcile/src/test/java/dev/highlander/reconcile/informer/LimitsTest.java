package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LimitsTest {
    private final Set<String> own = new HashSet<>(Set.of("own"));
    private final Limits<ConfigMap> limits = new Limits<>(
            List.of(new Limits.Limit<ConfigMap>(object -> !own.contains(object.getMetadata().getName()), 2)));

    @Test
    void theObjectThatChangedLongestAgoIsDropped() {
        assertThat(admit("own", "a", "b", "a", "c", "d")).containsExactly("b", "a");

        limits.remove(object("c"));
        assertThat(admit("e")).isEmpty();
    }

    @Test
    void anObjectToWhichTheLimitNoLongerAppliesStays() {
        assertThat(admit("late", "a")).isEmpty();
        own.add("late");

        assertThat(admit("b", "c")).containsExactly("a");
    }

    private List<String> admit(String... names) {
        return List.of(names).stream().flatMap(name -> limits.admit(object(name)).stream())
                .map(dropped -> dropped.getMetadata().getName()).toList();
    }

    private static ConfigMap object(String name) {
        return new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata().build();
    }
}
