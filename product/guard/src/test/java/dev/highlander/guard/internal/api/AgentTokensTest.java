package dev.highlander.guard.internal.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi.RejectedException;
import dev.highlander.guard.lease.KubernetesApi.Response;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which credential requests which token. */
class AgentTokensTest {
    private static final String ACCOUNT = "guard.deployment.db";
    private static final String BOUND = " bound to Secret " + ACCOUNT;

    private final ManualTime time = new ManualTime();
    /** The status that a request with a token gets; 201 for the others. */
    private final Map<String, Integer> statuses = new HashMap<>();
    private final List<String> requests = new ArrayList<>();
    private final Path secret;
    private final Path pod;
    private final AgentTokens tokens;

    AgentTokensTest(@TempDir Path folder) {
        secret = folder.resolve("secret");
        pod = folder.resolve("pod");
        tokens = new AgentTokens(secret, pod, "default", ACCOUNT, time);
    }

    @Test
    void withoutASecretThePodRequestsTheFirstTokenAndEachLaterOne() throws IOException {
        Files.writeString(pod, "pod");
        assertThat(current()).isEqualTo("issued-1");
        tokens.refresh(this::post);
        assertThat(current()).isEqualTo("issued-1");

        assertThat(refreshLater()).isEqualTo("issued-2");
        tokens.replace("issued-2", this::post);
        assertThat(current()).isEqualTo("issued-3");
        assertThat(requests).containsOnly("pod");
    }

    @Test
    void thePodsTokenIsPreferredToTheSecrets() throws IOException {
        Files.writeString(pod, "pod");
        Files.writeString(secret, "secret");
        assertThat(current()).isEqualTo("secret");
        assertThat(refreshLater()).isEqualTo("issued-1");
        assertThat(requests).containsExactly("pod");
    }

    @Test
    void theAgentsOwnTokenRequestsOnlyTokensThatAreBoundToItsSecret() throws IOException {
        Files.writeString(secret, "secret");
        assertThat(refreshLater()).isEqualTo("issued-1");

        Files.writeString(pod, "pod");
        statuses.put("pod", 403);
        assertThat(refreshLater()).isEqualTo("issued-3");
        assertThat(requests).containsExactly("secret" + BOUND, "pod", "issued-1" + BOUND);
    }

    @Test
    void aRevokedTokenGivesWayToThatOfTheRecreatedSecret() throws IOException {
        Files.writeString(secret, "secret");
        String revoked = refreshLater();
        Files.writeString(secret, "recreated");
        tokens.replace(revoked, this::post);
        assertThat(current()).isEqualTo("recreated");
    }

    @Test
    void withoutAnyCredentialTheErrorGivesTheRemedyUntilTheSecretIsFilled() throws IOException {
        assertThatThrownBy(this::current).hasMessageContainingAll(pod + " is missing", ACCOUNT, "RoleBinding");

        Files.writeString(pod, "pod");
        Files.writeString(secret, "");
        statuses.put("pod", 403);
        assertThatThrownBy(this::current).hasMessageContainingAll("403: denied", "serviceaccounts/token");

        Files.writeString(secret, "secret");
        assertThat(current()).isEqualTo("secret");
    }

    @Test
    void aRefreshThatIsDeniedIsReportedIfNoSecretCanStandIn() throws IOException {
        Files.writeString(pod, "pod");
        String first = current();
        statuses.put("pod", 403);
        assertThatThrownBy(this::refreshLater).hasMessageContaining("its pod cannot request one");
        assertThat(current()).isEqualTo(first);
    }

    @Test
    void aBusyServerIsNotTakenForMissingRights() throws IOException {
        Files.writeString(pod, "pod");
        statuses.put("pod", 429);
        assertThatThrownBy(this::current).isInstanceOf(RejectedException.class);

        Files.writeString(secret, "secret");
        assertThatThrownBy(() -> tokens.replace("secret", this::post)).isInstanceOf(RejectedException.class);
    }

    private String current() throws IOException {
        return tokens.current(this::post);
    }

    private String refreshLater() throws IOException {
        time.pass(Duration.ofMinutes(5));
        tokens.refresh(this::post);
        return current();
    }

    private Response post(String token, String path, String body) throws IOException {
        assertThat(path).isEqualTo("/api/v1/namespaces/default/serviceaccounts/" + ACCOUNT + "/token");
        Map<String, String> spec = Json.flatten(body, "spec");
        requests.add(token + (spec.containsKey("/boundObjectRef/kind")
                ? " bound to " + spec.get("/boundObjectRef/kind") + " " + spec.get("/boundObjectRef/name")
                : ""));
        int status = statuses.getOrDefault(token, 201);
        return new Response(status, status == 201
                ? "{\"status\": {\"token\": \"issued-" + requests.size() + "\"}}"
                : "{\"message\": \"denied\"}");
    }
}
