package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads kubeconfigs as kubectl does. fabric8 merges the files; this class adds what fabric8 ignores or handles
 * differently: credential plugins, {@code tokenFile}, impersonation, {@code proxy-url}, and the algorithm of a PKCS#8
 * key.
 *
 * <p>Every method throws {@link KubeconfigException} if the kubeconfig is invalid or its credentials cannot be
 * obtained.
 */
public final class Kubeconfigs {
    private static final Map<String, Integer> PROXY_PORTS = Map.of("http", 80, "https", 443, "socks5", 1080);

    private final List<Path> files;
    private final boolean ambient;
    /** The context to use in place of the current one. */
    private final Optional<String> chosen;
    private final Config config = Config.empty();
    private final Cluster cluster;
    private final AuthInfo user;
    private final @Nullable ExecConfig exec;
    /** The base directory for relative paths in the user entry. */
    private final Path folder;

    private Kubeconfigs(List<Path> files, boolean ambient) {
        this(files, ambient, Optional.empty());
    }

    private Kubeconfigs(List<Path> files, boolean ambient, Optional<String> chosen) {
        this.chosen = chosen;
        this.files = files;
        this.ambient = ambient;
        List<io.fabric8.kubernetes.api.model.Config> parsed = files.stream().map(Kubeconfigs::parse).toList();
        String source = files.stream().map(file -> "`" + file + "`").collect(Collectors.joining(", "));
        String contextName = chosen.or(() -> first(parsed, file -> Stream.ofNullable(file.getCurrentContext()).toList(),
                name -> !name.isEmpty()))
                .orElseThrow(() -> new KubeconfigException(
                        source + " has no current-context; choose one with `kubectl config use-context`"));
        io.fabric8.kubernetes.api.model.Context context = first(parsed, file -> file.getContexts(),
                named -> contextName.equals(named.getName()) && named.getContext() != null)
                .orElseThrow(() -> new KubeconfigException(
                        source + " has no context `" + contextName
                                + (chosen.isPresent()
                                        ? "`; `kubectl config get-contexts` lists them"
                                        : "`, which is its current-context")))
                .getContext();
        this.cluster = first(parsed, file -> file.getClusters(),
                named -> Objects.equals(context.getCluster(), named.getName()) && named.getCluster() != null)
                .map(NamedCluster::getCluster).filter(found -> isSet(found.getServer()))
                .orElseThrow(() -> new KubeconfigException(
                        source + " has no cluster `" + context.getCluster() + "` with a server"));
        this.user = first(parsed, file -> file.getUsers(),
                named -> Objects.equals(context.getUser(), named.getName()) && named.getUser() != null)
                .map(NamedAuthInfo::getUser).orElseGet(AuthInfo::new);
        // fabric8 would run the plugin itself, and log what it prints.
        this.exec = user.getExec();
        user.setExec(null);
        KubeConfigUtils.merge(config, contextName, parsed.toArray(io.fabric8.kubernetes.api.model.Config[]::new));
        File origin = KubeConfigUtils.getFileWithNamedAuthInfo(config.getCurrentContext());
        this.folder = (origin == null ? files.getFirst() : origin.toPath()).toAbsolutePath().resolveSibling("");
        if (ambient) {
            Config.configFromSysPropsOrEnvVars(config);
        }
    }

    /** Reads the current context of one file. Runs its credential plugin, if any, before returning. */
    public static Config read(Path file) {
        return read(file, InstantSource.system());
    }

    /** Like {@link #read(Path)}, with the clock that decides when credentials expire. */
    public static Config read(Path file, InstantSource clock) {
        return new Kubeconfigs(List.of(file), false).complete(clock);
    }

    /** Returns the server of a file's current context, without fetching credentials. */
    public static String server(Path file) {
        return new Kubeconfigs(List.of(file), false).config.getMasterUrl();
    }

    /**
     * Loads the default configuration: the merged files of {@code KUBECONFIG}, else {@code ~/.kube/config}, else the
     * pod's service account.
     */
    public static Config ambient() {
        List<Path> files = ambientFiles();
        boolean chosen = files.stream().anyMatch(file -> isSet(parse(file).getCurrentContext()));
        return chosen ? new Kubeconfigs(files, true).complete(InstantSource.system()) : Config.autoConfigure(null);
    }

    /** Reads a named context from the given file or, if there is none, from the files that {@link #ambient} reads. */
    public static Config ofContext(Optional<Path> file, String context) {
        List<Path> files = file.map(List::of).orElseGet(Kubeconfigs::ambientFiles);
        if (files.isEmpty()) {
            throw new KubeconfigException("there is no kubeconfig in which to find the context `" + context + "`");
        }
        return new Kubeconfigs(files, false, Optional.of(context)).complete(InstantSource.system());
    }

    private static List<Path> ambientFiles() {
        return Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_AUTH_TRYKUBECONFIG_SYSTEM_PROPERTY, true)
                ? Config.getKubeconfigFilenames().stream().map(File::new)
                        .filter(file -> file.isFile() && file.length() > 0).map(File::toPath).toList()
                : List.of();
    }

    private static io.fabric8.kubernetes.api.model.Config parse(Path file) {
        if (!Files.isReadable(file)) {
            throw new KubeconfigException("`" + file + "` cannot be read; expected a kubeconfig");
        }
        try {
            return KubeConfigUtils.parseConfig(file.toFile());
        } catch (RuntimeException ignored) {
            // The parser's message may quote the file, and so a credential.
            throw new KubeconfigException(
                    "`" + file + "` is no kubeconfig; \"kubectl config view\" says what is wrong with it");
        }
    }

    /** When files are merged, the first one that has an entry wins. */
    private static <T> Optional<T> first(List<io.fabric8.kubernetes.api.model.Config> parsed,
            Function<io.fabric8.kubernetes.api.model.Config, @Nullable List<T>> entries, Predicate<T> wanted) {
        return parsed.stream()
                .flatMap(file -> Objects.<List<T>>requireNonNullElse(entries.apply(file), List.of()).stream())
                .filter(wanted).findFirst();
    }

    private Config complete(InstantSource clock) {
        impersonate();
        if (isSet(cluster.getProxyUrl())) {
            // Set both: fabric8 stores the proxy under the proxy's scheme, but looks it up by the server's.
            String proxy = proxyUrl(cluster.getProxyUrl());
            config.setHttpProxy(proxy);
            config.setHttpsProxy(proxy);
            config.setNoProxy(new String[0]);
        }
        // An auth-provider's tokens are refreshed by fabric8.
        if (user.getAuthProvider() == null) {
            Credentials credentials = new Credentials(source(clock), clock);
            config.setOauthTokenProvider(credentials);
            if (exec != null) {
                applyCertificate(credentials.last(), config);
            }
        }
        detectKeyAlgorithm(config);
        return config;
    }

    /** Chooses the credential source in client-go's order: tokenFile, token, exec plugin. */
    private Supplier<Credential> source(InstantSource clock) {
        if (isSet(user.getTokenFile())) {
            return () -> new Credential(tokenFromFile(), null, null, clock.instant().plus(StaticCredentials.REREAD));
        }
        if (exec != null && !isSet(config.getAutoOAuthToken())) {
            return new ExecPlugin(exec, folder, cluster, config);
        }
        return new StaticCredentials(config, this::reread, clock);
    }

    private String tokenFromFile() {
        Path file = folder.resolve(user.getTokenFile());
        String problem = "is empty";
        try {
            String token = Files.readString(file).strip();
            if (!token.isEmpty()) {
                return token;
            }
        } catch (IOException e) {
            problem = "cannot be read (" + e.getClass().getSimpleName() + ")";
        }
        if (isSet(user.getToken())) {
            return user.getToken().strip();
        }
        throw new KubeconfigException("the kubeconfig's tokenFile `" + file + "` " + problem + "; expected a token");
    }

    /** Empty if the file is gone, was a pipe, or names another server or context by now. */
    private Optional<Config> reread() {
        if (!files.stream().allMatch(Files::isRegularFile)) {
            return Optional.empty();
        }
        return Optional.of(new Kubeconfigs(files, ambient, chosen).config)
                .filter(now -> now.getMasterUrl().equals(config.getMasterUrl())
                        && now.getCurrentContext().getName().equals(config.getCurrentContext().getName()));
    }

    private void impersonate() {
        boolean details = isSet(user.getAsUid()) || !user.getAsGroups().isEmpty() || !user.getAsUserExtra().isEmpty();
        if (!isSet(user.getAs())) {
            if (details) {
                throw new KubeconfigException(
                        "the kubeconfig's user has as-uid, as-groups or as-user-extra; expected `as`, too");
            }
            return;
        }
        config.setImpersonateUsername(user.getAs());
        config.setImpersonateGroups(user.getAsGroups().toArray(String[]::new));
        // The keys become part of a header's name.
        config.setImpersonateExtras(user.getAsUserExtra().entrySet().stream().collect(Collectors.toMap(
                extra -> URLEncoder.encode(extra.getKey(), StandardCharsets.UTF_8).replace("+", "%20"),
                Map.Entry::getValue)));
        if (isSet(user.getAsUid())) {
            config.setCustomHeaders(Map.of("Impersonate-Uid", user.getAsUid()));
        }
    }

    /** Adds the default port to a proxy URL, because fabric8 requires one. */
    private static String proxyUrl(String text) {
        try {
            URI url = new URI(text);
            Integer port = PROXY_PORTS.get(String.valueOf(url.getScheme()));
            if (port != null && url.getHost() != null) {
                return url.getScheme() + "://" + url.getRawAuthority() + (url.getPort() < 0 ? ":" + port : "");
            }
        } catch (URISyntaxException ignored) {
            // Its message quotes the URL, which may hold a password.
        }
        throw new KubeconfigException(
                "the kubeconfig's proxy-url cannot be used; expected http://, https:// or socks5://, then [user:password@]host[:port]");
    }

    /** Puts the credential's client certificate, if it has one, into a configuration. */
    static void applyCertificate(Credential credential, Config config) {
        if (credential.certificate() != null) {
            config.setClientCertData(credential.certificate());
            config.setClientKeyData(credential.key());
            detectKeyAlgorithm(config);
        }
    }

    /** A PKCS#8 key does not name its algorithm in the PEM header, where fabric8 looks; the certificate does. */
    private static void detectKeyAlgorithm(Config config) {
        if (config.getClientCertData() == null && config.getClientCertFile() == null) {
            return;
        }
        try {
            config.setClientKeyAlgo(CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            CertUtils.getInputStreamFromDataOrFile(config.getClientCertData(),
                                    config.getClientCertFile()))
                    .getPublicKey().getAlgorithm());
        } catch (IOException | CertificateException e) {
            throw new KubeconfigException("the kubeconfig's client certificate cannot be read: " + e.getMessage());
        }
    }

    private static boolean isSet(@Nullable String text) {
        return text != null && !text.isEmpty();
    }
}
