package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.pipeline.render.Renderer;
import dev.highlander.workloads.pipeline.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The guard of a declared workload does not take the program's memory. */
class PodMemoryLimitTest {
    private static final RenderIdentity IDENTITY = new RenderIdentity("c-1", "east", "team");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            guard: {}                                   | 256Mi | 384Mi | 384Mi
            guard: {}                                   | 100Mi | 100Mi | 384Mi
            guard: {resources: {memoryLimit: 200Mi}}    | 100Mi | 100Mi | 456Mi
            guard: {}, resources: {memoryLimit: 200Mi}  | 200Mi | 200Mi | 384Mi
            guard: {}, resources: {memoryLimit: 128Mi}  | 256Mi | 256Mi | 256Mi
            """)
    void theAgentsShareIsAddedUnlessTheContainersLeaveRoom(String fields, String written, String request,
            String limit) {
        Workload workload = Workloads.of(WorkloadKind.PROCESS, "{name: w, image: shop, command: [work], " + fields
                + ", template: {spec: {resources: {requests: {memory: " + written + "}, limits: {memory: 256Mi}}}}}");

        // Twice, because the workload's own template must stay as it is.
        for (int rendering = 0; rendering < 2; rendering++) {
            Pod pod = (Pod) Renderer.desired(workload, IDENTITY).getFirst().object();
            WorkloadGuard.applyTo(pod, workload, WorkloadGuard.settings(workload, "", "guard", IDENTITY).orElseThrow());

            ResourceRequirements resources = pod.getSpec().getResources();
            assertThat(resources.getRequests().get("memory")).isEqualByComparingTo(new Quantity(request));
            assertThat(resources.getLimits().get("memory")).isEqualByComparingTo(new Quantity(limit));
        }
    }
}
