package dev.highlander.controlplane.apiserver.differential;

import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is compared of a response, besides the object.
 *
 * @param causes field and reason of each cause of a 422, sorted
 * @param podSecurity the rejection or the warnings of Pod Security admission, whose wording is compared too
 */
record Verdict(int status, List<String> causes, String podSecurity) {
    private static final Pattern POD_SECURITY = Pattern.compile("would violate PodSecurity(?:\\\\.|[^\"\\\\])*+");

    static Verdict of(Response response) {
        String message = response.body().path("message").asText();
        List<String> causes = response.status() != 422
                ? List.of()
                : response.body().at("/details/causes").valueStream()
                        .map(cause -> cause.path("field").asText() + " "
                                + cause.path("reason").asText().replace("FieldValue", ""))
                        .distinct().sorted().toList();
        Matcher warning = POD_SECURITY.matcher(response.warnings());
        return new Verdict(response.status(), causes,
                message.contains("violates PodSecurity")
                        ? message
                        : response.status() < 300 && warning.find() ? warning.group() : "");
    }

    boolean accepted() {
        return status < 300;
    }
}
