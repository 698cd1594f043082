package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.KindPrefix;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.console.Json;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.controller.WorkloadInspection;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads an injected workload from the API server with the user's own rights, where no controller shows it. */
record InjectedInCluster(KubernetesClient client, InstantSource clock) {
    private static final int FORBIDDEN = 403;

    /** The workload of that name. Without a namespace it is looked for in all, or in the context's if that is forbidden. */
    Optional<InjectedWorkload> find(String name, WorkloadChoice choice) {
        Optional<WorkloadStatusView.Kind> prefix = KindPrefix.of(name, client);
        Optional<String> namespace = prefix.isPresent() ? choice.namespace.selected() : choice.namespaceOf(name);
        String bare = name.substring(name.indexOf('/') + 1);
        List<HasMetadata> found = Stream.of(Deployment.class, StatefulSet.class, CronJob.class)
                .<HasMetadata>flatMap(type -> named(type, namespace, bare).stream())
                .filter(object -> new MarkedObject(object).workload().isEmpty() && !InjectedMarks.isStandby(object))
                .filter(object -> InjectedMarks.keyOf(object)
                        .filter(key -> prefix.isEmpty() || prefix.get().type().equals(key.kind().type()))
                        .filter(key -> choice.kind == null || choice.kind.name().equals(key.kind().type())).isPresent())
                .toList();
        if (found.size() > 1) {
            throw new UserError(found.size() + " workloads are called " + name + ": "
                    + found.stream().map(object -> InjectedMarks.keyOf(object).orElseThrow().toString())
                            .collect(Collectors.joining(", "))
                    + "; choose one by its namespace or kind");
        }
        return found.isEmpty() ? Optional.empty() : Optional.of(read(found.getFirst()));
    }

    /** What a console would send as the workload's detail. Its timeline has what the Lease still shows. */
    JsonNode detail(InjectedWorkload workload) {
        Optional<LeaseRecord> lease = new ApiReader(client).lease(workload.key().namespace(),
                InjectedMarks.leaseName(workload.key()));
        Instant now = clock.instant();
        WorkloadReport report = workload.report(name -> new ApiReader(client).lease(workload.key().namespace(), name)
                .map(record -> LeaseView.at(record, now)), now);
        WorkloadStatusView view = WorkloadDetails.view(report);
        ObjectNode document = (ObjectNode) Json.tree(view);
        document.remove("kind");
        document.put("type", view.kind().type());
        if (view.lastError().isEmpty()) {
            document.remove("lastError");
        }
        GuardTarget target = workload.target("", Optional.empty());
        target.pods().stream().findFirst()
                .flatMap(pod -> new OutageReader(client, now).estimate(target,
                        new InstalledControllers(client, Optional.empty()).of(pod)))
                .ifPresent(estimate -> document.set(Description.EXPECTED_OUTAGE, Json.tree(estimate.document())));
        return document.setAll((ObjectNode) Json.tree(WorkloadDetails.of(view,
                WorkloadInspection.ofInjected(report, workload.pods(), HolderHistory.ofLease(lease, now)), "",
                about -> events(workload.key().namespace(), about), Optional.empty())));
    }

    private InjectedWorkload read(HasMetadata object) {
        WorkloadKey key = InjectedMarks.keyOf(object).orElseThrow();
        return new InjectedWorkload(key, Optional.of(object),
                client.pods().inNamespace(key.namespace()).list().getItems().stream()
                        .filter(pod -> InjectedMarks.keyOf(pod).equals(Optional.of(key))).toList(),
                named(Deployment.class, Optional.of(key.namespace()), key.name() + StandbyObject.SUFFIX).stream()
                        .map(HasMetadata.class::cast).filter(InjectedMarks::isStandby).findFirst());
    }

    private <T extends HasMetadata> List<T> named(Class<T> type, Optional<String> namespace, String name) {
        try {
            return namespace.isPresent()
                    ? Stream.ofNullable(client.resources(type).inNamespace(namespace.get()).withName(name).get())
                            .toList()
                    : client.resources(type).inAnyNamespace()
                            .list(new ListOptionsBuilder().withFieldSelector("metadata.name=" + name).build())
                            .getItems();
        } catch (KubernetesClientException e) {
            if (e.getCode() != FORBIDDEN) {
                throw e;
            }
            // A user may be allowed only some of the kinds.
            return namespace.isPresent()
                    ? List.of()
                    : named(type, Optional.of(Objects.requireNonNullElse(client.getNamespace(), "default")), name);
        }
    }

    private List<EventView> events(String namespace, Predicate<ObjectReference> about) {
        return client.resources(Event.class).inNamespace(namespace).list().getItems().stream()
                .filter(event -> about.test(event.getInvolvedObject()))
                .map(event -> WorkloadDetails.view(event,
                        Timestamps.parse(event.getLastTimestamp())
                                .orElseGet(() -> Timestamps.orEpoch(event.getMetadata().getCreationTimestamp()))))
                .sorted(Comparator.comparing(EventView::at).reversed()).toList();
    }
}
