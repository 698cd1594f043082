package dev.highlander.app.operate;

import dev.highlander.app.cli.KubectlPlugin;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.app.cli.data.RunningUp;
import dev.highlander.app.connect.Clusters;
import dev.highlander.io.FileText;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a console's address and credentials. Environment variables supply their defaults. */
final class ConsoleTarget {
    private static final String PORT = "HIGHLANDER_PORT";
    private static final int PROBE_MILLIS = 10_000;
    /** Set in a controller's pod, so that commands need no options there. */
    static final String OWN_TOKENS = "HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE";
    static final String OWN_TLS = "HIGHLANDER_CONSOLE_TLS_DIR";

    @Option(names = "--url", paramLabel = "URL", description = "The console, as https://highlander.example:8080. Default: HIGHLANDER_URL, else this machine's, else the one in the cluster that KUBECONFIG names.")
    @Nullable
    String url;

    @Option(names = "--port", paramLabel = "PORT", description = "The port of a console on this machine. Default: HIGHLANDER_PORT, else 8080.")
    @Nullable
    Integer port;

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file with the console's token. Default: HIGHLANDER_TOKEN_FILE, or the token itself in HIGHLANDER_TOKEN, else that of the unit highlander-up for its own console.")
    @Nullable
    Path tokenFile;

    @Option(names = "--ca-file", paramLabel = "FILE", description = "The CA of the console's certificate. Default: HIGHLANDER_CA_FILE, else Java's trust store.")
    @Nullable
    Path caFile;

    @Option(names = "--client-certificate", paramLabel = "FILE", description = "A client certificate, for mTLS. Default: HIGHLANDER_CLIENT_CERTIFICATE.")
    @Nullable
    Path certificate;

    @Option(names = "--client-key", paramLabel = "FILE", description = "Its key. Default: HIGHLANDER_CLIENT_KEY.")
    @Nullable
    Path key;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Reach a controller in this kubeconfig's cluster, by a port-forward. Default with the next three options: KUBECONFIG, else ~/.kube/config.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "Reach a controller in this context's cluster. Default: the current context.")
    @Nullable
    String context;

    @Option(names = "--controller-namespace", paramLabel = "NAME", description = "The namespace of the controllers' pods. Default: any.")
    @Nullable
    String controllerNamespace;

    @Option(names = "--tenant", paramLabel = "NAME", description = "The controllers' tenant, if the cluster has several.")
    @Nullable
    String tenant;

    private boolean usesCluster;
    private WorkloadSelection selection = new WorkloadSelection(List.of(), new NamespaceOptions());
    private boolean needsConsole = true;
    private boolean fallsBackToCluster = true;
    private Optional<String> defaultNamespace = Optional.empty();

    /**
     * A console's address and credentials.
     *
     * @param base the URL, with a trailing slash
     * @param token empty for none
     * @param pinned the certificate that the console must present; its names are not checked
     * @param authorities the CAs to trust otherwise; Java's trust store if empty
     */
    record Resolved(URI base, String token, Optional<Path> pinned, Optional<Path> authorities,
            Optional<Path> certificate, Optional<Path> key) {
        /** Hides the token. */
        @Override
        public String toString() {
            return base.toString();
        }
    }

    /**
     * A client of the selected console. A cluster is used if an option says so. Where no console is named, a kubectl
     * plugin always uses one; otherwise only if {@code KUBECONFIG} is set and no console is on this machine, and never
     * by {@code ~/.kube/config} alone, so that a command for a stopped local cluster cannot reach another one.
     */
    ConsoleClient client(Map<String, String> environment, PrintWriter err) {
        Resolved resolved = resolve(environment);
        boolean cluster = Stream.of(kubeconfig, context, controllerNamespace, tenant).anyMatch(Objects::nonNull);
        if (cluster && (url != null || port != null)) {
            throw new UserError((url != null ? "--url" : "--port")
                    + " names a console, and --kubeconfig, --context, --controller-namespace and --tenant look for one in a cluster; use one or the other");
        }
        if (!cluster) {
            boolean addressed = url != null || port != null || Stream.of("HIGHLANDER_URL", PORT, OWN_TLS, OWN_TOKENS)
                    .anyMatch(variable -> !environment.getOrDefault(variable, "").isEmpty());
            if (addressed || !KubectlPlugin.isActive()) {
                resolved = withUnit(resolved, addressed || !environment.getOrDefault("KUBECONFIG", "").isEmpty(),
                        DataDirectories.current());
            }
            if (addressed) {
                return new ConsoleClient(resolved);
            }
            if (!KubectlPlugin.isActive()) {
                if (!fallsBackToCluster || environment.getOrDefault("KUBECONFIG", "").isEmpty()
                        || mayBeConsole(resolved.base())) {
                    return new ConsoleClient(resolved);
                }
                err.println("highlander: no controller has its console at " + resolved.base()
                        + "; using the cluster of KUBECONFIG");
            }
        }
        usesCluster = true;
        KubernetesClient client = Clusters.open(Optional.ofNullable(kubeconfig), Optional.ofNullable(context));
        defaultNamespace = Optional.of(KubectlPlugin.namespace(client)).filter(_ -> KubectlPlugin.isActive());
        PortForwards console = new PortForwards(client, Optional.ofNullable(controllerNamespace),
                Optional.ofNullable(tenant), () -> NamespaceTenants.find(client, selection), resolved);
        return new ConsoleClient(new ClusterRoute(console, () -> {
            if (needsConsole) {
                throw new UserError("this command needs the console, and cannot use the API server instead;"
                        + " with rights in one namespace, ask an administrator for the console's --url and a token");
            }
            return ApiServerConnection.open(client, selection.namespace(KubectlPlugin.namespace(client), err),
                    Optional.ofNullable(tenant), selection);
        }));
    }

    /** For a command that only {@code up} serves. While that is down, {@code KUBECONFIG} must not divert it to a cluster. */
    void ignoreKubeconfigVariable() {
        fallsBackToCluster = false;
    }

    /** Lets {@link #client} choose among several tenants by the namespace of workloads. */
    void select(NamespaceOptions namespace) {
        selection = new WorkloadSelection(List.of(), namespace);
    }

    /** The same, and lets it reach these workloads through the API server, if the console is out of reach. */
    void allowApiServer(WorkloadSelection workloads) {
        selection = workloads;
        needsConsole = false;
    }

    /**
     * For a user without credentials, adds those of the running unit {@code highlander-up}. Its token goes to no other console.
     *
     * @param keepAddress whether the user has chosen the target, so that the unit's address must not replace it
     */
    static Resolved withUnit(Resolved target, boolean keepAddress, DataDirectories directories) {
        if (!target.token().isEmpty() || target.certificate().isPresent()) {
            return target;
        }
        RunningUp unit = directories.runningUnit().orElse(null);
        if (unit == null || (keepAddress && !unit.console().equals(target.base()))) {
            return target;
        }
        // The unit's account may be less privileged than this user, so a link could name a file that it must not learn.
        Path file = directories.unit().resolve(RunningUp.TOKEN_FILE);
        String token;
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            token = firstToken(new String(in.readAllBytes(), StandardCharsets.UTF_8)).orElse("");
        } catch (NoSuchFileException _) {
            token = ""; // its config file has other credentials
        } catch (IOException e) {
            throw new UserError("`" + file + "` cannot be read: " + e.getMessage() + "; give --token-file");
        }
        return new Resolved(unit.console(), token, target.pinned(), target.authorities(), Optional.empty(),
                Optional.empty());
    }

    /** Call this before {@link #client}. */
    void defaultControllerNamespace(String namespace) {
        controllerNamespace = Objects.requireNonNullElse(controllerNamespace, namespace);
    }

    /** The namespace of workloads for which none is named; empty for all. Known after {@link #client}. */
    Optional<String> defaultNamespace() {
        return defaultNamespace;
    }

    /**
     * Acts on an injected workload without a controller, if {@link #client} has chosen a cluster.
     *
     * @param failure why no controller has answered; thrown if the cluster has no such workload either
     */
    <T> T inCluster(UserError failure, String name, WorkloadChoice choice,
            BiFunction<InjectedInCluster, InjectedWorkload, T> action) {
        if (!usesCluster) {
            throw failure;
        }
        try (KubernetesClient client = Clusters.open(Optional.ofNullable(kubeconfig), Optional.ofNullable(context))) {
            InjectedInCluster cluster = new InjectedInCluster(client, InstantSource.system());
            return action.apply(cluster, cluster.find(WorkloadChoice.checked(name), choice).orElseThrow(() -> failure));
        } catch (KubernetesClientException e) {
            throw new UserError(
                    failure.getMessage() + "\nnor can " + name + " be read from the cluster: " + e.getMessage());
        }
    }

    /** False if nothing listens there, or another web server responds. A console that is slow or expects TLS must not divert a command to a cluster. */
    static boolean mayBeConsole(URI base) {
        try {
            HttpURLConnection probe = (HttpURLConnection) base.resolve("api/session").toURL()
                    .openConnection(Proxy.NO_PROXY);
            probe.setInstanceFollowRedirects(false);
            probe.setConnectTimeout(PROBE_MILLIS);
            probe.setReadTimeout(PROBE_MILLIS);
            try {
                return switch (probe.getResponseCode()) {
                    case -1 -> true; // not HTTP
                    case 200 -> new String(probe.getInputStream().readNBytes(200), StandardCharsets.UTF_8)
                            .contains("\"guarded\"");
                    case 401 -> "Bearer realm=\"highlander\"".equals(probe.getHeaderField("WWW-Authenticate"));
                    default -> false;
                };
            } finally {
                probe.disconnect();
            }
        } catch (IOException e) {
            return !(e instanceof ConnectException);
        }
    }

    /** Merges the options with the environment. */
    Resolved resolve(Map<String, String> environment) {
        if (url != null && port != null) {
            throw new UserError("--url " + url + " already includes the port; leave out --port " + port);
        }
        String address = url != null ? url : port != null ? "" : environment.getOrDefault("HIGHLANDER_URL", "");
        Optional<Path> own = address.isEmpty() ? path(null, environment, OWN_TLS) : Optional.empty();
        Optional<Path> shown = path(certificate, environment, "HIGHLANDER_CLIENT_CERTIFICATE");
        Optional<Path> shownKey = path(key, environment, "HIGHLANDER_CLIENT_KEY");
        if (shown.isPresent() != shownKey.isPresent()) {
            throw new UserError("a client certificate needs its key: give both --client-certificate and --client-key");
        }
        return new Resolved(
                address.isEmpty()
                        ? URI.create((own.isPresent() ? "https" : "http") + "://127.0.0.1:" + port(environment) + "/")
                        : base(address),
                token(environment, address.isEmpty()), own.map(folder -> folder.resolve("tls.crt")),
                path(caFile, environment, "HIGHLANDER_CA_FILE"), shown, shownKey);
    }

    private int port(Map<String, String> environment) {
        String text = environment.getOrDefault(PORT, "");
        // For a Service named highlander, Kubernetes sets this variable to a URL.
        int number = port != null ? port : text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 8080;
        if (number < 1 || number > 65535) {
            throw new UserError((port != null ? "--port " : PORT + "=") + number + ": expected a port from 1 to 65535");
        }
        return number;
    }

    private static URI base(String text) {
        try {
            URI uri = new URI(text.endsWith("/") ? text : text + "/");
            if (uri.getHost() != null && List.of("http", "https").contains(String.valueOf(uri.getScheme()))
                    && uri.getUserInfo() == null && uri.getQuery() == null) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw new UserError(
                "the console's URL is '" + text + "'; expected one such as https://highlander.example:8080");
    }

    private String token(Map<String, String> environment, boolean own) {
        String given = environment.getOrDefault("HIGHLANDER_TOKEN", "");
        Optional<Path> file = path(tokenFile, environment, "HIGHLANDER_TOKEN_FILE")
                .or(() -> own && given.isEmpty() ? path(null, environment, OWN_TOKENS) : Optional.empty());
        if (tokenFile == null && !given.isEmpty()) {
            return given.strip();
        }
        return file.map(ConsoleTarget::first).orElse("");
    }

    static Optional<String> firstToken(String tokens) {
        return tokens.lines().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("#")).findFirst();
    }

    private static String first(Path file) {
        try {
            return firstToken(FileText.read(file))
                    .orElseThrow(() -> new UserError("`" + file + "` has no token"));
        } catch (IOException e) {
            throw new UserError("`" + file + "` cannot be read; expected a file with a token");
        }
    }

    private static Optional<Path> path(@Nullable Path given, Map<String, String> environment, String variable) {
        return Optional.ofNullable(given).or(() -> Optional.of(environment.getOrDefault(variable, ""))
                .filter(text -> !text.isEmpty()).map(Path::of));
    }
}
