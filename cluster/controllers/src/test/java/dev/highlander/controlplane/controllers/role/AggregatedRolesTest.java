package dev.highlander.controlplane.controllers.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class AggregatedRolesTest {
    private static PolicyRule rule(String resource) {
        return new PolicyRuleBuilder().withVerbs("get").withApiGroups("").withResources(resource).build();
    }

    private static ClusterRole role(String name, String label, PolicyRule... rules) {
        return new ClusterRoleBuilder().withNewMetadata().withName(name).addToLabels("to", label).endMetadata()
                .withRules(rules).build();
    }

    @Test
    void aRoleGathersTheRulesOfThoseThatItSelectsEachOnce() {
        ClusterRole all = new ClusterRoleBuilder().withNewMetadata().withName("all").addToLabels("to", "all")
                .endMetadata().withNewAggregationRule()
                .withClusterRoleSelectors(new LabelSelectorBuilder().addToMatchLabels("to", "all").build())
                .endAggregationRule().withRules(rule("old")).build();

        assertThat(AggregatedRoles.gathered(all, List.of(all, role("b", "all", rule("pods"), rule("nodes")),
                role("a", "all", rule("pods")), role("c", "other", rule("secrets")))))
                .containsExactly(rule("pods"), rule("nodes"));
    }
}
