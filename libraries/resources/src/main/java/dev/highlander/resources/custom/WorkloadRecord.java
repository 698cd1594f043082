package dev.highlander.resources.custom;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * The custom resource that stores a workload's {@link RunHistory}, so that the history outlives the workload's pods.
 * Only the controller writes it.
 */
@Group(CustomResources.GROUP)
@Version(CustomResources.VERSION)
@Kind("WorkloadRecord")
@Plural("workloadrecords")
public final class WorkloadRecord extends CustomResource<RunHistory, Void> implements Namespaced {
    private static final long serialVersionUID = 1;

    @Override
    protected RunHistory initSpec() {
        return RunHistory.EMPTY;
    }
}
