package dev.highlander.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** The label's webhooks of one release. */
record Webhooks(Release release) {
    /** The name of both webhook configurations. */
    String name() {
        return release.name() + "-webhook." + release.controllers().namespace() + ".highlander.plexobject.io";
    }

    /** The controllers that its Service selects. */
    List<Pod> serving() {
        return release.cluster().pods(release.controllers().namespace(), "highlander.plexobject.io/webhook");
    }

    /** The CAs that the API server trusts, as PEM. */
    List<String> authorities() {
        String bundle = release.cluster().kubectl("get mutatingwebhookconfiguration " + name(),
                "-o=jsonpath={.webhooks[0].clientConfig.caBundle}");
        return Stream
                .of(new String(Base64.getDecoder().decode(bundle.strip()), StandardCharsets.US_ASCII)
                        .split("-----BEGIN", -1))
                .filter(text -> !text.isEmpty()).toList();
    }
}
