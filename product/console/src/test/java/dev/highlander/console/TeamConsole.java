package dev.highlander.console;

import dev.highlander.console.access.Access;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.ServerControl;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A console with the users {@code ops}, {@code support} and {@code ci}, who may run shop/migrate and all of batch. */
final class TeamConsole implements AutoCloseable {
    /** The workloads that the user {@code ci} may see. */
    static final List<WorkloadStatusView> OWN = List.of(workload(Kind.CRON_JOB, "shop", "migrate", Map.of()),
            workload(Kind.CRON_JOB, "batch", "export", Map.of()));
    /** Others, with names that are easy to confuse with those. */
    static final List<WorkloadStatusView> FOREIGN = List.of(workload(Kind.CRON_JOB, "blog", "backup", Map.of()),
            workload(Kind.CRON_JOB, "blog", "migrate", Map.of()), workload(Kind.CRON_JOB, "cj", "migrate", Map.of()),
            workload(Kind.CRON_JOB, "shop", "migrate-all", Map.of()), workload(Kind.CRON_JOB, "shop", "run", Map.of()),
            workload(Kind.CRON_JOB, "batch-two", "export", Map.of()),
            workload(Kind.PROCESS, "shop", "migrate", Map.of()), workload(Kind.PROCESS, "batch", "worker", Map.of()),
            workload(Kind.SERVICE, "migrate", "detail", Map.of()),
            workload(Kind.CRON_JOB, "batch", "injected", Map.of("injected", Map.of())));

    final Source source = new Source();
    final Path users;
    private final Console console;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The body of an event stream is left out. */
    record Reply(int status, String body, List<String> cookies) {}

    TeamConsole(Path folder) throws IOException {
        users = Files.writeString(folder.resolve("users"),
                "ops operate %s\nsupport read %s\nci run %s shop/migrate batch/*"
                        .formatted(token("ops"), token("support"), token("ci")));
        InstantSource clock = InstantSource.fixed(SampleSource.NOW);
        console = Console.start(new ConsoleSettings("127.0.0.1", 0, Optional.of(0), "/metrics",
                Access.by(List.of(), Optional.of(users), false, null, clock), Optional.empty()), source, source, source,
                new HighlanderMetrics(false), clock);
    }

    static String token(String user) {
        return "secret-0123456789-" + user;
    }

    int port() {
        return console.port();
    }

    int metricsPort() {
        return console.metricsPort();
    }

    /** Sends a request such as {@code GET /status}, with the intent that it needs. An empty user sends no token. */
    Reply send(String user, String request, String... headers) throws IOException, InterruptedException {
        return send(port(), user, request, headers);
    }

    Reply send(int port, String user, String request, String... headers) throws IOException, InterruptedException {
        String[] words = request.split(" ", 2);
        URI uri = URI.create("http://127.0.0.1:" + port + words[1]);
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri).method(words[0], HttpRequest.BodyPublishers.noBody())
                .header("X-Highlander-Intent", uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1));
        if (!user.isEmpty()) {
            builder.header("Authorization", "Bearer " + token(user));
        }
        for (int i = 0; i < headers.length; i += 2) {
            builder.setHeader(headers[i], headers[i + 1]);
        }
        HttpResponse<InputStream> response = http.send(builder.build(), BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            boolean endless = response.headers().allValues("Content-Type").contains("text/event-stream");
            return new Reply(response.statusCode(),
                    endless ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8),
                    response.headers().allValues("Set-Cookie"));
        }
    }

    @Override
    public void close() {
        console.close();
        http.shutdownNow();
    }

    static WorkloadStatusView workload(Kind kind, String namespace, String name, Map<String, Object> details) {
        return new WorkloadStatusView(kind, namespace, name, true, true, "Running", 0, Optional.of(SampleSource.NOW),
                "",
                "config.yaml:3:5", details);
    }

    /** Accepts every order, and notes each workload that it is asked about. */
    static final class Source extends SampleSource implements ServerControl {
        final List<WorkloadStatusView> declared = new CopyOnWriteArrayList<>(OWN);
        final List<Name> touched = new CopyOnWriteArrayList<>();
        volatile String lastAuthor = "";

        Source() {
            super(NOW);
            declared.addAll(FOREIGN);
        }

        @Override
        public List<WorkloadStatusView> workloads() {
            return declared;
        }

        @Override
        public WorkloadControl by(String author) {
            lastAuthor = author;
            return this;
        }

        private String touch(Name workload) {
            touched.add(workload);
            return workload.toString();
        }

        @Override
        public String carryOut(Order order, Name workload) {
            return super.carryOut(order, workload) + " " + touch(workload);
        }

        @Override
        public String stop(Name workload, Optional<String> run) {
            return touch(workload);
        }

        @Override
        public String switchover(Name workload, Optional<String> successor) {
            return touch(workload);
        }

        @Override
        public String backfill(Name workload, Instant from, Instant to, boolean force) {
            return touch(workload);
        }

        @Override
        public String cancelBackfill(Name workload) {
            return touch(workload);
        }

        @Override
        public Object rollout(Name workload) {
            return touch(workload);
        }

        @Override
        public List<Object> runs(Name workload, Optional<String> run) {
            return List.of(Map.of("name", touch(workload), "result", "Succeeded"));
        }

        @Override
        public Log log(Name workload, LogPart part) {
            return new Log(touch(workload), 1, InputStream.nullInputStream());
        }

        @Override
        public Log runLog(Name workload, String run, Optional<Integer> attempt, LogPart part) {
            return log(workload, part);
        }

        @Override
        public Map<String, Object> archivedLogs(Name workload, Optional<String> run, Optional<Instant> until) {
            return Map.of("logs", List.of(touch(workload)));
        }

        @Override
        public Log archivedLog(Name workload, String server, String id, Optional<Integer> page) {
            return new Log(touch(workload), 1, InputStream.nullInputStream());
        }

        @Override
        public Optional<ServerControl> servers() {
            return Optional.of(this);
        }

        @Override
        public List<Server> list() {
            return List.of(new Server("one", true, State.Ready, false, "0.10.0", Optional.empty(), List.of(), "", ""));
        }

        @Override
        public List<String> stopBlockers() {
            return List.of();
        }

        @Override
        public String drain(String name) {
            return "drained";
        }

        @Override
        public String resume(String name) {
            return "resumed";
        }

        @Override
        public String remove(String name, boolean confirmedOff) {
            return "removed";
        }

        @Override
        public String removeAndForceFailover(String name) {
            return "forced";
        }
    }
}
