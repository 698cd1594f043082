package dev.highlander.app.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class NotificationCheckTest {
    /** As version 0.6.0 stores it. */
    private static final String STATE = """
            {"enabled": 1, "misrouted": ["service/default/web"],
             "marks": {"cronjob/default/a": {"open": [], "reported": 0, "health": "HEALTHY", "healthSince": 0,
               "runs": {"start": 1, "ended": ["a-1@1"]}, "missed": 0, "failover": 0, "crashes": []}},
             "outboxes": {"ops": {"batch": 1, "notBefore": 9, "failures": 4, "error": "HTTP 500",
               "dropped": {"count": 2, "time": 1, "reason": "HTTP 400"},
               "entries": [{"queued": 1, "notice":
                 {"id": "1", "type": "RunFailed", "workload": "cronjob/default/a", "time": 1, "cause": "", "output": ""}}]}}}
            """;

    @Test
    void storedFailuresAreWarnedOf() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(STATE.getBytes(UTF_8));
        }
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("notifications.default")
                .addToAnnotations("highlander.plexobject.io/notifications-v1",
                        Base64.getEncoder().encodeToString(bytes.toByteArray()))
                .build());
        try (TestCluster cluster = TestCluster.start()) {
            KubernetesClient client = cluster.client();
            NotificationCheck check = new NotificationCheck(client, "system", "default", "default", List.of());
            assertThat(check.findings()).isEmpty();
            CustomResources.definitions(CustomResources.GROUP)
                    .forEach(definition -> client.resource(definition).create());
            client.resource(record).create();

            assertThat(check.findings()).map(Finding::message).containsExactly(
                    "receiver ops: HTTP 500; notifications overdue: 1",
                    "receiver ops: HTTP 400; notifications given up: 2",
                    "service/default/web names an unknown receiver");
        }
    }
}
