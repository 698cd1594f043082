package dev.highlander.controlplane.apiserver.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.regex.Pattern;

/** Invariants of every response. */
final class Checks {
    private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "PATCH", "DELETE");

    private static final Pattern BROKEN_ENCODING = Pattern.compile("^[^?]*%(?![0-9a-fA-F]{2})|^[^?]*%00");

    private Checks() {}

    static void check(WireRequest request, WireResponse answer) {
        String story = "%s%n→ %s".formatted(request, answer);
        if (!isFromTheFuture(answer)) {
            assertThat(answer.status()).as(story).isLessThan(500);
        }
        boolean cutOff = request.announced() > request.body().length;
        assertThat(answer.status() != 0 || cutOff).as(story).isTrue();
        if (answer.status() >= 400 && isForKubernetes(request) && !isUnknownGroup(answer)) {
            checkStatus(answer, story);
        }
    }

    /** Whether this is the error for a future resourceVersion, the only 5xx that a client may cause. */
    private static boolean isFromTheFuture(WireResponse answer) {
        return answer.status() == 504 && answer.text().contains("ResourceVersionTooLarge");
    }

    /** Whether this is a well-formed resource request, which reaches the API handler. */
    private static boolean isForKubernetes(WireRequest request) {
        return request.isProper() && METHODS.contains(request.method())
                && (request.target().startsWith("/api/v1/") || request.target().startsWith("/apis/"))
                && !BROKEN_ENCODING.matcher(request.target()).find()
                && request.headers().stream()
                        .noneMatch(header -> header.startsWith("Transfer-Encoding") || header.startsWith("Upgrade"));
    }

    /** Kubernetes answers this in plain text. */
    private static boolean isUnknownGroup(WireResponse answer) {
        return answer.status() == 404 && answer.text().equals("404 page not found\n");
    }

    private static void checkStatus(WireResponse answer, String story) {
        if (!answer.isJson()) {
            assertThat(answer.text()).as(story).contains("kind: Status").contains("code: " + answer.status())
                    .contains("message: ").contains("reason: ");
            return;
        }
        JsonNode status = answer.json();
        assertThat(status.path("kind").asText()).as(story).isEqualTo("Status");
        assertThat(status.path("status").asText()).as(story).isEqualTo("Failure");
        assertThat(status.path("code").asInt()).as(story).isEqualTo(answer.status());
        assertThat(status.path("message").asText()).as(story).isNotBlank();
        assertThat(status.path("reason").asText()).as(story).isNotBlank();
        status.path("details").path("causes")
                .forEach(cause -> assertThat(cause.path("message").asText()).as(story).isNotBlank());
    }
}
