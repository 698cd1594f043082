package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.console.ControllerOrders;
import dev.highlander.console.internal.LocalRoutes;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Serves the console's routes for one namespace's custom resources from the API server, with the caller's own rights. */
final class ApiServerConnection implements ConsoleClient.Connection {
    private final SystemTime time;
    private final WorkloadController observer;
    private final LocalRoutes routes;

    private ApiServerConnection(KubernetesClient client, NamespaceSurvey survey, SystemTime time)
            throws InterruptedException {
        InstantSource clock = InstantSource.system();
        this.time = time;
        this.observer = WorkloadController.observe(client,
                WorkloadSettings.of(new RenderIdentity("cli", survey.cluster(), survey.tenant()), survey.namespace(),
                        false),
                survey.readsLeases(), clock, time);
        this.routes = new LocalRoutes(new NamespaceView(client, survey, observer, clock),
                new ControllerOrders(observer), clock, ConsoleClient.loginName(System.getenv()));
    }

    /** Throws {@link UserError} if the caller may not read the namespace. The caller closes the client. */
    static ApiServerConnection open(KubernetesClient client, String namespace, Optional<String> tenant,
            WorkloadSelection selection)
            throws InterruptedException {
        SystemTime time = new SystemTime("cli-time");
        try {
            return new ApiServerConnection(client, NamespaceSurvey.read(client, namespace, tenant, selection), time);
        } catch (InterruptedException | RuntimeException e) {
            time.close();
            if (e instanceof KubernetesClientException failure) {
                throw new UserError("cannot read the workloads of namespace " + namespace + ": "
                        + PortForwards.reason(e) + switch (failure.getCode()) {
                            case 403 -> "; you need the role view or edit there, and the chart's rbac.aggregate";
                            case 404 -> "; check that Highlander is installed";
                            default -> "";
                        });
            }
            throw e;
        }
    }

    @Override
    public ConsoleClient.Response send(String path, Map<String, String> query, Optional<String> order)
            throws IOException {
        try {
            LocalRoutes.Response response = routes.respond(order.isPresent(), "/" + path, query);
            return ConsoleClient.Response.checked("the API server", response.status(),
                    HttpHeaders.of(response.headers(), (_, _) -> true), response.body());
        } catch (KubernetesClientException e) {
            throw new ConsoleException(500, "a request to the API server failed: "
                    + PortForwards.reason(e)
                    + (order.isPresent() ? "; check whether the command took effect before you repeat it" : ""));
        }
    }

    @Override
    public UserError unreachable(IOException failure) {
        return new UserError("cannot read the API server's response: " + failure.getMessage());
    }

    @Override
    public void close() {
        try (time) {
            observer.close();
        }
    }
}
