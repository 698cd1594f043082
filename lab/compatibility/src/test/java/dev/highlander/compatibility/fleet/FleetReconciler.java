package dev.highlander.compatibility.fleet;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceUtils;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.dependent.workflow.Workflow;
import io.javaoperatorsdk.operator.processing.dependent.workflow.WorkflowBuilder;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.util.List;

/** Reconciles fleets with an explicitly invoked workflow. */
@ControllerConfiguration(name = "fleet")
public class FleetReconciler implements Reconciler<Fleet>, Cleaner<Fleet> {
    private final String admiral;
    private final Ships ships = new Ships();
    private final Harbour harbour = new Harbour();
    private final Workflow<Fleet> workflow = new WorkflowBuilder<Fleet>().addDependentResource(ships)
            .addDependentResourceAndConfigure(harbour).dependsOn(ships)
            .withReconcilePrecondition(new Harbour.Wanted()).build();

    /** Creates the reconciler of a named operator replica. */
    FleetReconciler(String admiral) {
        this.admiral = admiral;
    }

    @Override
    public List<EventSource<?, Fleet>> prepareEventSources(EventSourceContext<Fleet> context) {
        return EventSourceUtils.dependentEventSources(context, ships, harbour);
    }

    @Override
    public UpdateControl<Fleet> reconcile(Fleet fleet, Context<Fleet> context) {
        workflow.reconcile(fleet, context);
        Fleet told = new Fleet();
        told.setMetadata(new ObjectMetaBuilder().withName(fleet.getMetadata().getName())
                .withNamespace(fleet.getMetadata().getNamespace()).build());
        Fleet.Status status = new Fleet.Status();
        status.ships = context.getSecondaryResources(ConfigMap.class).size();
        status.admiral = admiral;
        told.setStatus(status);
        return UpdateControl.patchStatus(told);
    }

    @Override
    public DeleteControl cleanup(Fleet fleet, Context<Fleet> context) {
        workflow.cleanup(fleet, context);
        return DeleteControl.defaultDelete();
    }
}
