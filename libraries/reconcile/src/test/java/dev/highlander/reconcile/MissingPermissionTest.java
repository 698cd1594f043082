package dev.highlander.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class MissingPermissionTest {
    @Test
    void aDenialInACauseIsOneLineWithItsRule() {
        Exception failure = new IllegalStateException("fence", new IOException("configmaps \"f\" is forbidden: "
                + "User \"jane\" cannot update resource \"configmaps\" in API group \"\" in the namespace \"ops\""));
        assertThat(MissingPermission.in(failure).orElseThrow())
                .hasToString("missing permission: jane cannot update configmaps in namespace ops; "
                        + "bind it to a Role with {apiGroups: [\"\"], resources: [configmaps], verbs: [update]}");
    }

    @Test
    void aListAtTheClusterScopeNeedsAClusterRoleThatAlsoWatches() {
        assertThat(MissingPermission
                .explain("User \"jane\" cannot list resource \"jobs\" in API group \"batch\" at the cluster scope"))
                .endsWith("ClusterRole with {apiGroups: [\"batch\"], resources: [jobs], verbs: [list, watch]}");
    }

    @Test
    void aQuotaIsNoMissingPermission() {
        assertThat(MissingPermission.in("pods \"p\" is forbidden: exceeded quota: q")).isEmpty();
    }
}
