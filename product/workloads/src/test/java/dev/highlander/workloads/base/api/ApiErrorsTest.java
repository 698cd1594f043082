package dev.highlander.workloads.base.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.Test;

class ApiErrorsTest {
    @Test
    void aWorkloadIsPendingRatherThanRefusedUntilAdmissionKnowsANewCrd() {
        assertThat(phaseAfterForbidden("cannot set blockOwnerDeletion in this case because cannot find RESTMapping for"
                + " APIVersion highlander.plexobject.io/v1 Kind WorkloadProcess")).isEqualTo(Phase.Pending);
        assertThat(phaseAfterForbidden("violates PodSecurity \"restricted:latest\"")).isEqualTo(Phase.Refused);
    }

    private static Phase phaseAfterForbidden(String reason) {
        return ApiErrors.phaseAfter(new KubernetesClientException(
                new StatusBuilder().withCode(403).withMessage("pods \"p-pod\" is forbidden: " + reason).build()));
    }
}
