package dev.highlander.workloads.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Finds the workload that an order names, or refuses the order, and writes its objects. */
final class OrderTargets {
    /** Not the leader's field manager, whose writes the fence checks. */
    static final String FIELD_MANAGER = "highlander-console";

    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final RecordStore records;
    private final InjectedReports injected;

    OrderTargets(ControllerContext context) {
        this.client = context.client;
        this.desiredStates = context.desired;
        this.records = context.records;
        this.injected = context.injectedReports;
    }

    Workload declared(WorkloadKey key) {
        return switch (desiredStates.declared(key)) {
            case DesiredState.Present(Workload workload) -> workload;
            case DesiredState.Invalid invalid ->
                throw new OrderRefusedException(key + " has an invalid spec: " + invalid.message());
            case DesiredState.Absent _ -> throw new OrderRefusedException(explainUndeclared(key));
        };
    }

    void requireNoRefusal(WorkloadKey key) {
        String refusal = Refusal.of(declared(key));
        if (!refusal.isEmpty()) {
            throw new OrderRefusedException(key + " has an invalid spec: " + refusal);
        }
    }

    /** The client's own patch reads the object first, which the controller's account may not. */
    void patch(ObjectName name, ObjectNode patch) {
        byte[] _ = new ApiRequests(client).patch(name.path() + "?fieldManager=" + FIELD_MANAGER, patch.toString());
    }

    private String explainUndeclared(WorkloadKey key) {
        Optional<WorkloadReport> report = injected.of(key);
        if (report.isEmpty() && key.kind() == WorkloadKind.CRON_JOB && records.record(key).isPresent()) {
            return key + " has been removed; put it back into the config file first";
        }
        if (report.isEmpty()) {
            return "nobody wants " + key;
        }
        return key + " is an " + report.get().origin() + "; change it with kubectl or Helm";
    }
}
