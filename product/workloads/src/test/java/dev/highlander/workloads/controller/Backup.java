package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;

/** The objects of one workload in the namespace {@code default}, as Velero saves them: without uids, status and owners. */
record Backup(KubernetesClient client, List<HasMetadata> objects) {
    /** In Velero's order, in which a record follows its custom resource. Pods of Jobs are left out. */
    static Backup of(WorkloadCluster cluster, WorkloadKind kind, String name) {
        List<Class<? extends HasMetadata>> types = List.of(Pod.class, ReplicaSet.class, CronJob.class, Deployment.class,
                Service.class, StatefulSet.class,
                CustomResources.type(kind), WorkloadRecord.class);
        return new Backup(cluster.client, types.stream().<HasMetadata>flatMap(type -> cluster.all(type).stream())
                .filter(object -> name.equals(object instanceof WorkloadResource
                        ? object.getMetadata().getName()
                        : new MarkedObject(object).label(Marks.APP)))
                .filter(object -> !(object instanceof Pod pod
                        && (kind == WorkloadKind.CRON_JOB || new PodFacts(pod).ended())))
                .toList());
    }

    Backup only(Class<?> type) {
        return new Backup(client, objects.stream().filter(type::isInstance).toList());
    }

    /** Creates the objects, with epochs that are higher by {@code epochOffset}, as those of another cluster may be. */
    void restore(long epochOffset) {
        for (HasMetadata object : objects) {
            ObjectNode copy = client.getKubernetesSerialization().convertValue(object, ObjectNode.class);
            copy.remove("status");
            ObjectNode metadata = copy.withObject("/metadata").retain("name", "namespace", "labels", "annotations",
                    "finalizers");
            metadata.withObject("/labels").put("velero.io/restore-name", "restore");
            long epoch = new MarkedObject(object).epoch();
            if (epoch > 0) {
                metadata.withObject("/annotations").put(Marks.EPOCH, Long.toString(epoch + epochOffset));
            }
            int code = new ApiRequests(client).create(ObjectName.of(object).collection(), copy);
            assertThat(code).as("Velero skips what exists").isIn(201, ApiRequests.CONFLICT);
        }
    }
}
