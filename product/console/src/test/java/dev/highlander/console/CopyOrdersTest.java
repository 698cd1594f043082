package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.TeamConsole.Reply;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests for the name that the copies of a process share. */
class CopyOrdersTest {
    @AutoClose
    private final CapturedLog log = new CapturedLog("highlander.orders");
    @AutoClose
    private TeamConsole team;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        team = new TeamConsole(folder);
        declare("shop", "mail-2", Map.of("copyOf", "mail"));
        declare("shop", "mail-1", Map.of("copyOf", "mail"));
        declare("shop", "mail-3", Map.of());
    }

    @ParameterizedTest
    @CsvSource({"restart, RESTART", "suspend, SUSPEND", "resume, RESUME", "signal?name=HUP, HUP"})
    void anOrderGoesToEachCopyAndNotToASimilarName(String request, String order) throws Exception {
        String label = "copies-" + order;
        Reply reply = team.send("ops", "POST /api/workloads/mail/" + request, "X-Forwarded-User", label);

        assertThat(reply.body()).contains("\"copies\":[\"shop/mail-1\",\"shop/mail-2\"]");
        assertThat(team.source.orders).containsExactly(order + " process shop/mail-1", order + " process shop/mail-2");
        assertThat(log.lines(label)).hasSize(2);
    }

    @Test
    void aRefusalFailsTheOrderAndEachCopyIsAsked() throws Exception {
        team.source.refusal = "it is suspended";
        Reply reply = team.send("ops", "POST /api/workloads/mail/restart");

        assertThat(reply.status()).isEqualTo(409);
        assertThat(reply.body()).contains("it is suspended\\nit is suspended");
    }

    @Test
    void aNameInTwoNamespacesIsAmbiguous() throws Exception {
        declare("blog", "mail", Map.of());

        assertThat(team.send("ops", "POST /api/workloads/mail/restart").status()).isEqualTo(400);
        assertThat(team.send("ops", "POST /api/workloads/blog/mail/restart").status()).isEqualTo(200);
        assertThat(team.source.orders).containsExactly("RESTART process blog/mail");
    }

    @Test
    void aRouteForOneWorkloadListsTheCopiesUnlessTheCallerMayNotKnowThem() throws Exception {
        assertThat(team.send("support", "GET /api/logs/mail").body()).contains("the copies shop/mail-1, shop/mail-2");
        assertThat(team.send("support", "GET /api/rollout/mail").body()).contains("[\"shop/mail-1\",\"shop/mail-2\"]");
        assertThat(team.send("ci", "GET /api/logs/mail").body()).doesNotContain("mail-1");
    }

    private void declare(String namespace, String name, Map<String, Object> details) {
        team.source.declared.add(TeamConsole.workload(Kind.PROCESS, namespace, name, details));
    }
}
