package dev.highlander.app.operate;

import dev.highlander.app.controller.RecentEvents;
import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.console.internal.WorkloadSource;
import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.controller.WorkloadController;
import dev.highlander.workloads.controller.WorkloadInspection;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The console's view of one namespace's custom resources, from an observer instead of a controller. */
record NamespaceView(KubernetesClient client, NamespaceSurvey survey, WorkloadController observer,
        InstantSource clock) implements WorkloadSource {
    @Override
    public String tenant() {
        return survey.tenant();
    }

    @Override
    public boolean isLeaderless() {
        return workloads().stream().anyMatch(workload -> "NoLeader".equals(workload.details().get("reason")));
    }

    @Override
    public List<WorkloadStatusView> workloads() {
        return views(observer.queries().reports());
    }

    @Override
    public List<WorkloadStatusView> workloads(String name) {
        return views(observer.queries().reports(name));
    }

    /** They are stored in the tenant's namespace. Here only a workload's status shows its pause. */
    @Override
    public Map<WorkloadControl.Name, PauseView> workloadPauses() {
        return Map.of();
    }

    @Override
    public WorkloadDetail detail(WorkloadStatusView workload) {
        WorkloadInspection seen = observer.queries().inspect(observer.queries().workloads().stream()
                .filter(key -> WorkloadDetails.name(key).equals(workload.fullName()))
                .findFirst().orElseThrow(() -> new RefusedException(workload.fullName() + " has just been deleted")));
        List<Event> events = client.v1().events().inNamespace(survey.namespace()).list().getItems();
        boolean lacksLease = workload.guard().isPresent() && !survey.readsLeases();
        WorkloadDetail detail = WorkloadDetails.of(workload, observer.queries().withOutput(seen), survey.cluster(),
                objects -> RecentEvents.about(events, objects, clock),
                lacksLease ? Optional.of("you may not list this namespace's Leases") : Optional.empty());
        return new WorkloadDetail(detail.cause(), detail.guarded() || workload.guard().isPresent(),
                detail.hostProgram(), detail.conditions(),
                detail.spec(), detail.pods(), detail.events(),
                detail.cron().map(cron -> inControllersZone(cron, seen)), detail.timeline(), detail.lastExit(),
                detail.warnings());
    }

    /** A schedule without a time zone follows the controller's, which need not be this machine's. */
    private static WorkloadDetail.Cron inControllersZone(WorkloadDetail.Cron cron, WorkloadInspection seen) {
        if (seen.cron().orElseThrow().cron().getSpec().getTimeZone() != null) {
            return cron;
        }
        return new WorkloadDetail.Cron(cron.schedule(), "the controller's time zone", cron.suspended(),
                Timestamps.parse(seen.report().status().nextScheduleTime()), cron.runs(), cron.backlog());
    }

    private List<WorkloadStatusView> views(List<WorkloadReport> reports) {
        return reports.stream().filter(report -> !survey.foreign().contains(report.key())).map(WorkloadDetails::view)
                .toList();
    }
}
