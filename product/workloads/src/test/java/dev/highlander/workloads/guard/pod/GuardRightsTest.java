package dev.highlander.workloads.guard.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GuardRightsTest {
    private static final String NAME = "guard.deployment.db";

    @Test
    void withoutStandbysTheAccountOfThePodMayOnlyRequestTokens() {
        List<HasMetadata> three = forManifest(false).subList(0, 3);
        assertThat(three).extracting(HasMetadata::getKind).containsExactly("ServiceAccount", "Role", "RoleBinding");
        assertThat(three).extracting(HasMetadata::getMetadata).allSatisfy(metadata -> {
            assertThat(metadata.getName()).isEqualTo(NAME);
            assertThat(metadata.getAnnotations()).containsEntry("helm.sh/resource-policy", "keep");
        });

        List<HasMetadata> separate = GuardRights.of(settings(false), 1, new ObjectMeta());
        Role tokens = (Role) GuardRights.forTokens(NAME, Optional.empty(), new ObjectMeta()).getFirst();
        assertThat(((Role) three.get(1)).getRules()).hasSize(3).containsAll(((Role) separate.get(2)).getRules())
                .containsAll(tokens.getRules());
        RoleBinding binding = (RoleBinding) three.get(2);
        assertThat(binding.getSubjects()).extracting(Subject::getName).containsExactly(NAME);
        assertThat(forManifest(false)).hasSize(5);
        assertThat(((Role) forManifest(false).get(3)).getRules()).isEqualTo(tokens.getRules());
        RoleBinding ofPod = (RoleBinding) forManifest(false).get(4);
        assertThat(ofPod.getRoleRef().getName()).isEqualTo(NAME + ":tokens");
        assertThat(ofPod.getSubjects()).extracting(Subject::getName).contains("app");
        assertThat(binding.getRoleRef()).as("immutable").isEqualTo(((RoleBinding) separate.get(3)).getRoleRef());
    }

    @Test
    void aWorkloadWithStandbysGetsATokenSecret() {
        assertThat(forManifest(true)).extracting(HasMetadata::getKind).containsExactly("ServiceAccount", "Secret",
                "Role", "RoleBinding", "Role", "RoleBinding");
    }

    private static List<HasMetadata> forManifest(boolean standbys) {
        return GuardRights.forManifest(settings(standbys), new PodSpecBuilder().withServiceAccountName("app").build(),
                new ObjectMeta());
    }

    private static GuardSettings settings(boolean standbys) {
        return new GuardSettings(NAME, Duration.ofSeconds(15), false, standbys, "", "guard", Optional.empty());
    }
}
