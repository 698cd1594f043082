package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A changed ConfigMap replaces the pods that have opted in. Closing the cluster checks that no program ran twice at once. */
@Timeout(180)
@Tag("integration")
class RestartOnChangeTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    RestartOnChangeTest() throws InterruptedException {}

    @Test
    void onlyAChangeOfContentRestartsAndOnlyThoseThatOptedIn() {
        write("1");
        cluster.apply(WorkloadKind.PROCESS, "process", "image: app, args: [process], configMaps: [settings]");
        cluster.apply(WorkloadKind.PROCESS, "plain", "image: app, args: [plain], configMaps: [settings]");
        cluster.apply(WorkloadKind.PROCESS, "reloader",
                "image: app, args: [reloader], envFrom: [{configMapRef: {name: settings}}], annotations: {reloader.stakater.com/auto: 'true'}");
        cluster.apply(WorkloadKind.SERVICE, "service",
                "image: app, args: [service], replicas: 1, configMaps: [settings], restartOnChange: true");
        cluster.lead();
        awaitStarts(1, 1, 1, 1);

        cluster.apply(WorkloadKind.PROCESS, "process",
                "image: app, args: [process], configMaps: [settings], restartOnChange: true");
        cluster.until("the digests are recorded",
                () -> Stream.concat(cluster.all(Pod.class).stream(), cluster.all(Deployment.class).stream())
                        .filter(object -> !new MarkedObject(object).annotation(Marks.CONFIG_DIGEST).isEmpty())
                        .count() == 3);
        cluster.client.configMaps().inNamespace("default").withName("settings").delete();
        poll();
        write("1");
        cluster.stopLeader();
        cluster.lead();
        poll();
        awaitStarts(1, 1, 1, 1);

        cluster.kubelet.slowToStop(true);
        write("2");
        poll();
        cluster.kubelet.slowToStop(false);
        awaitStarts(2, 1, 2, 2);

        // The next update of the Deployment keeps the digest in its template.
        cluster.apply(WorkloadKind.SERVICE, "service",
                "image: app, args: [service], replicas: 1, configMaps: [settings], restartOnChange: true, readinessTimeout: 7m");
        cluster.until("it is applied", () -> cluster.status("service").observedGeneration() == 2);
        poll();
        awaitStarts(2, 1, 2, 2);
    }

    @Test
    void aReloaderAnnotationThatIsNotFollowedGetsOneWarning() {
        cluster.apply(WorkloadKind.PROCESS, "process",
                "image: app, args: [process], annotations: {configmap.reloader.stakater.com/reload: 'settings-.*'}");
        cluster.lead();
        cluster.until("it warns", () -> cluster.status("process").healthy()
                && cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals("AnnotationIgnored")));
        poll();

        assertThat(cluster.all(Event.class)).filteredOn(event -> event.getReason().equals("AnnotationIgnored"))
                .map(Event::getCount).containsExactly(1);
    }

    private void write(String value) {
        cluster.client.resource(new ConfigMapBuilder().withNewMetadata().withName("settings").withNamespace("default")
                .endMetadata().addToData("A", value)
                .build()).serverSideApply();
    }

    private void poll() {
        cluster.pass(Duration.ofSeconds(10));
        cluster.idle();
    }

    private void awaitStarts(Integer... starts) {
        List<String> names = List.of("process", "plain", "reloader", "service");
        cluster.until("the starts of " + names + " are " + List.of(starts),
                () -> names.stream().allMatch(name -> cluster.status(name).healthy())
                        && names.stream().map(name -> cluster.kubelet.started(name).size()).toList()
                                .equals(List.of(starts)));
    }
}
