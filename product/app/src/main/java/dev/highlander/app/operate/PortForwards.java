package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.ControllerPods;
import dev.highlander.app.operate.ConsoleClient.Connection;
import dev.highlander.resources.config.Setting;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Reaches the console of a controller in a cluster, by a port-forward through the API server.
 *
 * <ol>
 * <li>The tenant's controller pods are tried in turn, until one says who leads.
 * <li>The leader is used if it is among them and responds; otherwise that first pod.
 * <li>A token and a certificate that the user has not given are read from the Secrets that the pod mounts, with the user's own rights.
 * </ol>
 */
final class PortForwards implements ConsoleClient.Connector {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final KubernetesClient client;
    private final Optional<String> namespace;
    private final Optional<String> tenant;
    private final Supplier<Set<String>> likelyTenants;
    private final ConsoleTarget.Resolved given;
    private boolean foundReadyPod;

    /**
     * Closes the client when it is closed.
     *
     * @param likelyTenants chooses among several sets of controllers
     * @param given the user's credentials; its address is ignored
     */
    PortForwards(KubernetesClient client, Optional<String> namespace, Optional<String> tenant,
            Supplier<Set<String>> likelyTenants, ConsoleTarget.Resolved given) {
        this.client = client;
        this.namespace = namespace;
        this.tenant = tenant;
        this.likelyTenants = likelyTenants;
        this.given = given;
    }

    @Override
    public Connection connect() throws InterruptedException {
        try {
            List<Pod> pods = ControllerPods.find(client, namespace, tenant, likelyTenants);
            foundReadyPod = pods.stream().anyMatch(pod -> new PodFacts(pod).ready());
            return choose(pods);
        } catch (KubernetesClientException e) {
            throw new UserError("cannot find the controllers in the cluster at " + client.getMasterUrl() + ": "
                    + reason(e) + switch (e.getCode()) {
                        case FORBIDDEN ->
                            "; name their namespace with --controller-namespace, where you need `list pods`";
                        case UNAUTHORIZED -> "; renew the kubeconfig's credentials";
                        default -> "; check --kubeconfig and --context";
                    });
        }
    }

    /** After a failure to connect: whether the caller is kept from the console, as opposed to there being none, or several. */
    boolean isOutOfReach() {
        if (!given.token().isEmpty() || given.certificate().isPresent()) {
            return false; // Wrong credentials must show.
        }
        try {
            (namespace.isPresent() ? client.pods().inNamespace(namespace.get()) : client.pods().inAnyNamespace())
                    .list(new ListOptionsBuilder().withLimit(1L).build());
            return foundReadyPod;
        } catch (KubernetesClientException e) {
            return e.getCode() == FORBIDDEN;
        }
    }

    private Connection choose(List<Pod> pods) throws InterruptedException {
        Optional<UserError> firstFailure = Optional.empty();
        for (Pod pod : pods) {
            Responding first;
            try {
                first = ask(pod);
            } catch (UserError e) {
                firstFailure = firstFailure.or(() -> Optional.of(e));
                continue;
            }
            Optional<Pod> leader = pods.stream()
                    .filter(other -> !other.equals(pod) && other.getMetadata().getName().equals(first.leader))
                    .findFirst();
            try {
                if (leader.isPresent()) {
                    Connection better = ask(leader.get()).connection;
                    first.connection.close();
                    return better;
                }
            } catch (UserError _) {
                // During a failover the standby still names the lost leader, and can answer all but step-down itself.
            }
            return first.connection;
        }
        throw firstFailure.orElseThrow();
    }

    private record Responding(Connection connection, String leader) {}

    private Responding ask(Pod pod) throws InterruptedException {
        Connection connection = open(pod);
        try {
            return new Responding(connection,
                    ConsoleClient.data(connection.send("api/status", Map.of(), Optional.empty())).path("currentLeader")
                            .asText());
        } catch (IOException e) {
            connection.close();
            throw connection.unreachable(e);
        } catch (RuntimeException | InterruptedException e) {
            connection.close();
            throw e;
        }
    }

    private Connection open(Pod pod) {
        String name = "pod " + pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        Optional<SSLContext> tls = ControllerPods.variable(pod, ConsoleTarget.OWN_TLS)
                .map(folder -> ConsoleTls.forwarded(given, name, given.authorities().isPresent()
                        ? ""
                        : certificates(pod, folder)));
        String token = given.token().isEmpty() && given.certificate().isEmpty() ? token(pod) : given.token();
        LocalPortForward forward = client.pods().inNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName())
                .portForward(ControllerPods.port(pod), InetAddress.ofLiteral("127.0.0.1"), 0);
        URI base = URI.create((tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + forward.getLocalPort() + "/");
        return new ConsoleClient.HttpConnection(base, name, token, tls, forward,
                failure -> new UserError("cannot reach port "
                        + ControllerPods.port(pod) + " of " + name + " by a port-forward: "
                        + reason(Stream
                                .concat(forward.getServerThrowables().stream(), forward.getClientThrowables().stream())
                                .findFirst().orElse(failure))
                        + "; check that the pod is ready, and that you may `get` and `create` pods/portforward in its namespace"));
    }

    /** A team may be allowed to read its tenant's tokens, but not the common ones. */
    private String token(Pod pod) {
        List<String> files = new ArrayList<>();
        ControllerPods.variable(pod, ConsoleTarget.OWN_TOKENS).ifPresent(files::add);
        ControllerPods.variable(pod, Setting.CONSOLE_TOKEN_DIR.variable())
                .ifPresent(folder -> files.add(folder + "/operate"));
        ControllerPods.variable(pod, Setting.CONSOLE_READ_TOKENS.variable()).ifPresent(files::add);
        UserError refusal = null;
        for (String file : files) {
            try {
                Optional<String> token = read(pod, file,
                        "give the console's token with --token-file or HIGHLANDER_TOKEN")
                        .flatMap(ConsoleTarget::firstToken);
                if (token.isPresent()) {
                    return token.get();
                }
            } catch (UserError e) {
                refusal = e;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return "";
    }

    private String certificates(Pod pod, String folder) {
        String remedy = "give the console's CA with --ca-file";
        String pem = Stream.of("/tls.crt", "/ca.crt").flatMap(file -> read(pod, folder + file, remedy).stream())
                .collect(Collectors.joining("\n"));
        if (pem.isBlank()) {
            throw new UserError(
                    "the certificate of pod " + pod.getMetadata().getName() + " is in no Secret; " + remedy);
        }
        return pem;
    }

    /** A file that the pod mounts from a Secret. */
    private Optional<String> read(Pod pod, String file, String remedy) {
        String where = pod.getMetadata().getNamespace();
        return ControllerPods.source(pod, file).flatMap(source -> {
            try {
                return Optional.ofNullable(client.secrets().inNamespace(where).withName(source.secret()).get())
                        .map(Secret::getData).map(data -> data.get(source.key()))
                        .map(data -> new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8));
            } catch (KubernetesClientException e) {
                throw new UserError(
                        "cannot read Secret " + where + "/" + source.secret() + ": " + reason(e) + "; " + remedy);
            }
        });
    }

    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (true) {
            if (cause instanceof KubernetesClientException refused && refused.getStatus() != null
                    && refused.getStatus().getMessage() != null) {
                return refused.getStatus().getMessage();
            }
            if (cause instanceof WebSocketHandshakeException refused) {
                return "the API server responded with HTTP " + refused.getResponse().code();
            }
            if (cause instanceof ConnectException && cause.getMessage() == null) {
                return "cannot connect (is the cluster, or `highlander up`, running?)";
            }
            if (cause.getCause() == null) {
                return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            }
            cause = cause.getCause();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
