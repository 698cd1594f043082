package dev.highlander.app.doctor;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.report.notify.NotificationState;
import dev.highlander.workloads.report.notify.Sender;
import dev.highlander.workloads.report.notify.StateStore;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks whether the URLs and passwords of {@code receivers} can be read, and what a tenant's leader has failed to deliver. Sends nothing, and finds nothing without notifications. */
record NotificationCheck(KubernetesClient client, String controllerNamespace, String namespace, String tenant,
        List<Receiver> receivers) {
    private static final String TEST = "repair the receiver or its settings, and run `highlander notify --test`";

    List<Finding> findings() {
        List<Finding> problems = new ArrayList<>();
        receivers.forEach(receiver -> Sender.check(receiver, System.getenv())
                .ifPresent(error -> problems.add(Finding.warn("receiver " + receiver.name() + ": " + error, TEST))));
        Optional<NotificationState> state = ApiErrors
                .ifAllowed(new StateStore(new ApiReader(client), controllerNamespace, namespace, tenant)::load)
                .flatMap(found -> found);
        if (state.isEmpty()) {
            if (!receivers.isEmpty()) {
                problems.add(Finding.skip("no record of notifications can be read",
                        "start a controller with these receivers, and read its log if this stays"));
            }
            return problems;
        }
        state.get().outboxes().forEach((name, outbox) -> {
            long overdue = outbox.overdue(InstantSource.system().instant());
            if (overdue > 0 || outbox.failures() > 0) {
                problems.add(Finding.warn("receiver " + name + ": "
                        + (outbox.error().isEmpty() ? "no leader sends to it" : outbox.error())
                        + "; notifications overdue: " + overdue, TEST));
            }
            if (outbox.dropped().count() > 0) {
                problems.add(Finding.warn("receiver " + name + ": " + outbox.dropped().reason()
                        + "; notifications given up: " + outbox.dropped().count(), TEST));
            }
        });
        state.get().misrouted().forEach(workload -> problems.add(Finding.warn(workload + " names an unknown receiver",
                "correct its annotation highlander.plexobject.io/notify")));
        state.get().unmatched()
                .forEach((name, entry) -> problems
                        .add(Finding.warn("receiver " + name + " lists " + entry + ", which matches no workload",
                                "correct its `workloads`")));
        state.get().ambiguous().values()
                .forEach(problem -> problems.add(Finding.warn(problem, NotificationState.AMBIGUITY_REMEDY)));
        return Finding.orOk(problems, "no notification is overdue");
    }
}
