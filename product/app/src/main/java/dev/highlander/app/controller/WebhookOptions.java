package dev.highlander.app.controller;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.admission.ServiceWebhook;
import dev.highlander.resources.config.HighlanderConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which the chart has a controller serve the label's webhooks. They default to variables, which an older image ignores. */
final class WebhookOptions {
    private static final int LAST_PORT = 65_535;

    @Option(names = "--webhook-service", paramLabel = "NAMESPACE/NAME", defaultValue = "${env:HIGHLANDER_WEBHOOK_SERVICE}", description = "Serve the webhooks of the guard's label behind this Service of the chart. The id must be the pod's name. Default: HIGHLANDER_WEBHOOK_SERVICE, else none.")
    @Nullable
    String service;

    @Option(names = "--webhook-port", paramLabel = "PORT", defaultValue = "${env:HIGHLANDER_WEBHOOK_LISTEN_PORT:-9443}", description = "Their port. Default: HIGHLANDER_WEBHOOK_LISTEN_PORT, else 9443.")
    int port;

    @Option(names = "--webhook-tls-dir", paramLabel = "DIR", defaultValue = "${env:HIGHLANDER_WEBHOOK_TLS_DIR}", description = "A folder with their tls.crt and tls.key. Default: HIGHLANDER_WEBHOOK_TLS_DIR, else the controller makes its own.")
    @Nullable
    Path tlsDir;

    /** Empty if the controller serves no webhook. */
    Optional<ServiceWebhook.Place> place(HighlanderConfig config) {
        if (service == null) {
            return Optional.empty();
        }
        if (!service.matches("[a-z0-9][-a-z0-9]*/[a-z0-9][-a-z0-9]*")) {
            throw new UserError("--webhook-service: found `" + service
                    + "`, expected NAMESPACE/NAME, such as k8-highlander/k8-highlander-webhook");
        }
        if (port < 1 || port > LAST_PORT) {
            throw new UserError("--webhook-port: found `" + port + "`, expected 1 to " + LAST_PORT);
        }
        String[] parts = service.split("/", -1);
        return Optional.of(new ServiceWebhook.Place(parts[0], parts[1], config.id(), config.tenant(),
                new InetSocketAddress(port), Optional.ofNullable(tlsDir)));
    }
}
