package dev.highlander.image;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The start-up cache of the guard's agent. A real agent holds a lease for a real gate, against an API server that stores one Lease. */
final class AgentCache {
    /** In the order of {@code /usr/local/bin/highlander-guard}. */
    private static final List<String> LIBRARIES = List.of("highlander-guard-", "highlander-ownership-core-",
            "jackson-core-", "slf4j-api-");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String AGENT = "dev.highlander.guard.agent.PodAgent";
    private static final int USAGE_EXIT = 2;
    private static final int RENEWALS = 3;
    private static final String POD = """
            {"metadata":{"name":"training","uid":"1"},"status":{"conditions":[{"type":"ContainersReady","status":"True"}]}}""";

    private final CountDownLatch renewed = new CountDownLatch(RENEWALS);
    private volatile String lease = """
            {"metadata":{"resourceVersion":"1","annotations":{"guard.highlander.plexobject.io/epoch":"0","guard.highlander.plexobject.io/released":"0"}}}""";

    private AgentCache() {}

    /** Creates the cache for the jars in a folder, unless it exists. */
    static Path make(Checkout checkout, JavaRuntime java, Path jars)
            throws IOException, InterruptedException, GeneralSecurityException {
        List<Path> all = Folders.files(jars);
        List<Path> classPath = LIBRARIES.stream()
                .flatMap(name -> all.stream().filter(jar -> jar.getFileName().toString().startsWith(name))).toList();
        Path options = checkout.guardOptions();
        Path cache = checkout.work().resolve(
                "agent-" + StartupCache.key(java.home(), options, classPath) + ".aot");
        if (!Files.exists(cache)) {
            Path root = checkout.work().resolve("agent-training");
            FileTree.delete(root);
            Path unfinished = Files.createDirectories(root).resolve("agent.aot");
            Path log = root.resolve("log");
            List<String> jvm = java.command("@" + options, "-cp",
                    classPath.stream().map(Path::toString).collect(Collectors.joining(":")));
            Recording recording = new Recording(jvm, unfinished);
            // The gate only exchanges files with the agent, so this machine's will do for every platform.
            new AgentCache().train(recording.command("-Dhighlander.guard.root=" + root, AGENT, "agent"),
                    checkout.gate(), root, log);
            recording.createCache(log);
            if (!Files.exists(unfinished)) {
                throw new IOException("the training run of the guard's agent made no start-up cache; see " + log);
            }
            checkStart(jvm, unfinished, log);
            Files.move(unfinished, cache);
            FileTree.delete(root);
        }
        return cache;
    }

    /**
     * Checks that the JVM's options fit the cache, or no agent would start. Without a subcommand the agent prints its
     * usage.
     */
    private static void checkStart(List<String> jvm, Path cache, Path log) throws IOException, InterruptedException {
        Process agent = new ProcessBuilder(
                Stream.concat(jvm.stream(), Stream.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache, AGENT)).toList())
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        if (agent.waitFor() != USAGE_EXIT) {
            throw new IOException("the guard's agent does not start with its start-up cache; see " + log);
        }
    }

    private void train(List<String> command, Path gateProgram, Path root, Path log)
            throws IOException, InterruptedException, GeneralSecurityException {
        for (String folder : List.of("agent", "gate", "credentials")) {
            Files.createDirectories(root.resolve(folder));
        }
        Path keys = HttpsTraining.createKeys(root);
        Files.writeString(root.resolve("credentials/ca.crt"), HttpsTraining.certificate(keys));
        Files.writeString(root.resolve("credentials/token"), "training");
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(HttpsTraining.context(keys)));
        server.createContext("/", this::respond);
        server.start();
        List<Process> started = new ArrayList<>();
        try {
            started.add(new ProcessBuilder(gateProgram.toString(), "run", "--grant",
                    root.resolve("agent/grant").toString(), "--status", root.resolve("gate/status").toString(),
                    "--warning", "60", "--grace", "100", "--", "sleep", "600").redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
            ProcessBuilder agent = new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            agent.environment().clear();
            agent.environment().putAll(Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT",
                    Integer.toString(server.getAddress().getPort()), "GUARD_LEASE", "training", "GUARD_LEASE_MILLIS",
                    "6000", "GUARD_LABELS_HOLDER", "true", "POD_NAME", "training", "POD_NAMESPACE", "training",
                    "POD_UID", "1", "NODE_NAME", "training"));
            agent.environment().putAll(Map.of("GUARD_OUTAGE_MILLIS", "60000", "POD_IP", "127.0.0.1"));
            started.add(agent.start());
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!renewed.await(1, TimeUnit.SECONDS)) {
                if (!started.getLast().isAlive() || System.nanoTime() - deadline > 0) {
                    throw new IOException("the guard's agent did not hold its lease in the training run; see " + log);
                }
            }
        } finally {
            // The gate first, so that the agent also releases the lease.
            for (Process process : started) {
                StartupCache.stop(process);
            }
            server.stop(0);
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (path.endsWith("/leases/training") && !request.isEmpty()) {
                lease = request;
                renewed.countDown();
            }
            String body = switch (path.replaceFirst("^.*/namespaces/training", "")) {
                case "/leases" -> "{\"type\":\"MODIFIED\",\"object\":" + lease + "}\n";
                case "/leases/training" -> lease;
                case "/pods" -> "{\"type\":\"ADDED\",\"object\":" + POD + "}\n";
                case "/pods/training" -> POD;
                case "/serviceaccounts/training/token" -> "{\"status\":{\"token\":\"training\"}}";
                case "/version" -> "{\"major\":\"1\",\"minor\":\"0\"}";
                default -> request;
            };
            exchange.sendResponseHeaders(body.isEmpty() ? 404 : 200, path.endsWith("/leases") ? 0 : body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }
}
