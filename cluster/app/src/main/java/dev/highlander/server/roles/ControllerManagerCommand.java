package dev.highlander.server.roles;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.PartOptions;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.controllers.volume.LocalVolumes;
import dev.highlander.server.node.ServiceRangeOption;
import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs a standalone controller manager. */
@Command(name = "controller-manager", mixinStandardHelpOptions = true, description = {
    "Runs the embedded cluster's controllers (deployments, jobs, endpoints, garbage collection, …) against a separate API server.",
    "Of several instances, one leads and the others are standbys."}, footer = {"", "Examples:",
        "  highlander controller-manager --kubeconfig controllers.kubeconfig",
        "  highlander controller-manager --kubeconfig controllers.kubeconfig --id standby-1"})
public final class ControllerManagerCommand implements Callable<Integer> {
    private static final int HTTPS = 443;

    @Mixin
    PartOptions options = new PartOptions();

    @Mixin
    ServiceRangeOption services = new ServiceRangeOption();

    @Mixin
    ElectionStoreOption election = new ElectionStoreOption();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Config config = options.connection.config();
        Controllers.Options settings = Controllers.Options.DEFAULT.withRootCa(rootCa(config))
                .withApiServer(place(URI.create(config.getMasterUrl())));
        return options.run("kube-controller-manager", election.redis(), new Output(spec.commandLine().getOut()),
                (client, time, clock) -> {
                    LocalVolumes.offer(client);
                    return Controllers.start(client, settings, time, clock);
                });
    }

    /** Pods use the same API server address as this process. */
    private ApiServiceController.Place place(URI server) {
        try {
            InetAddress address = InetAddress.getByName(server.getHost());
            // An endpoint may have a loopback address only if it names its node.
            return new ApiServiceController.Place(address.isLoopbackAddress() ? Configuration.hostName() : "",
                    address.getHostAddress(),
                    server.getPort() < 0 ? HTTPS : server.getPort(), services.range().apiServer());
        } catch (UnknownHostException e) {
            throw new UserError("--kubeconfig: the API server's name " + server.getHost() + " cannot be resolved");
        }
    }

    /** Pods trust the same CA as this process. */
    private static String rootCa(Config config) throws IOException {
        if (config.getCaCertData() != null) {
            return new String(Base64.getDecoder().decode(config.getCaCertData()), StandardCharsets.UTF_8);
        }
        if (config.getCaCertFile() != null) {
            return Files.readString(Path.of(config.getCaCertFile()));
        }
        throw new UserError(
                "--kubeconfig: it has no CA certificate, which is needed for kube-root-ca.crt in each namespace");
    }
}
