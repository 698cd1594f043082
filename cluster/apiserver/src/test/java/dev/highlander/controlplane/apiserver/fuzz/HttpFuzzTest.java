package dev.highlander.controlplane.apiserver.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.store.StoreOptions;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends thousands of reproducibly mutated requests. The server must not fail or leak, and each object must be either
 * unchanged or as the response shows it.
 *
 * <p>{@code -Dfuzz.scale=50} runs fifty times as many, {@code -Dfuzz.from=9000} sets the first seed, and
 * {@code -Dfuzz.seed=123} runs a single seed.
 */
@Timeout(3 * 60 * 60)
@Tag("long")
class HttpFuzzTest {
    private static final int CASES = 2_200;
    private static final int AUDIT_EVERY = 500;
    /** The maximum number of failures that one run reports. */
    private static final int FAILURES_AT_MOST = Integer.getInteger("fuzz.failures", 10);

    private static final Pattern JAVAS_OWN = Pattern
            .compile("HttpClient|Poller|ForkJoinPool|VirtualThread|Compiler|Attach|Finalizer");

    private final List<Subject> subjects = Subject.all();
    private final List<WireRequest> recorded = Subject.requests();
    private final List<byte[]> binary = Subject.binaryBodies();
    private final List<String> failures = new ArrayList<>();
    private int asked;

    @Test
    void serverSurvivesMutatedRequestsWithoutLeaks() throws Exception {
        try (FuzzedServer server = new FuzzedServer(StoreOptions.defaults(), HttpLimits.defaults());
                WireClient client = server.client()) {
            FuzzCase warm = new FuzzCase(client, null, subjects.getFirst(), "warm", new Dice(0), recorded, binary);
            warm.run();
            warm.tidy();
            Map<String, Integer> before = FuzzedServer.threads();
            long watches = server.watches();
            try (Http2Client second = server.secondClient();
                    WatchedCollection maps = new WatchedCollection(server.client(), "/api/v1/configmaps");
                    WatchedCollection pods = new WatchedCollection(server.client(), "/api/v1/pods");
                    WatchedCollection toys = new WatchedCollection(server.client(),
                            Subject.CUSTOM.replace("/namespaces/fuzz", ""))) {
                List<WatchedCollection> views = List.of(maps, pods, toys);
                Integer only = Integer.getInteger("fuzz.seed");
                int first = only == null ? Integer.getInteger("fuzz.from", 1) : only;
                int last = only == null ? CASES * Integer.getInteger("fuzz.scale", 1) : only;
                for (int seed = first; seed <= last; seed++) {
                    run(seed, client, second);
                    if (seed % AUDIT_EVERY == 0 || seed == last) {
                        try {
                            audit(server, client, views);
                        } catch (AssertionError | ConditionTimeoutException e) {
                            failures.add("after seed " + seed + ": " + e);
                            failIfAny();
                        }
                        sweep(client);
                    }
                }
            }
            failIfAny();
            client.hangUp();
            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                assertThat(server.exchanges()).isZero();
                assertThat(server.watches()).isEqualTo(watches);
                assertThat(leaked(before, FuzzedServer.threads())).isEmpty();
            });
            System.out.println("fuzz: " + asked + " mutated requests answered");
            if (Integer.getInteger("fuzz.seed") == null && Integer.getInteger("fuzz.from") == null) {
                assertThat(asked).isGreaterThan(4_000 * Integer.getInteger("fuzz.scale", 1));
            }
        }
    }

    private void run(int seed, WireClient client, Http2Client second) throws IOException {
        Dice dice = new Dice(seed);
        FuzzCase one = new FuzzCase(client, seed % 4 == 0 ? second : null, dice.of(subjects), "f" + seed, dice,
                recorded, binary);
        try {
            one.run();
            asked += one.asked();
        } catch (AssertionError | RuntimeException | IOException e) {
            client.hangUp();
            failures.add("seed " + seed + " (again with -Dfuzz.seed=" + seed + "): " + e);
        }
        one.tidy();
        if (failures.size() >= FAILURES_AT_MOST) {
            failIfAny();
        }
    }

    private void failIfAny() {
        if (!failures.isEmpty()) {
            fail(failures.size() + " faults\n\n" + String.join("\n\n", failures));
        }
    }

    /** Asserts that the store, a list and a client that has watched from the start all agree. */
    private static void audit(FuzzedServer server, WireClient client, List<WatchedCollection> views)
            throws IOException {
        assertThat(client.ask(WireRequest.of("GET", "/readyz")).status()).isEqualTo(200);
        server.checkStore();
        for (WatchedCollection view : views) {
            Map<String, String> listed = WatchedCollection
                    .versions(client.ask(WireRequest.of("GET", view.path())).json());
            await().atMost(Duration.ofSeconds(20)).untilAsserted(
                    () -> assertThat(new TreeMap<>(view.view())).as(view.path()).isEqualTo(listed));
        }
    }

    /** Deletes objects whose names the responses did not reveal. */
    private void sweep(WireClient client) throws IOException {
        for (String collection : new TreeSet<>(subjects.stream().map(Subject::collection).toList())) {
            if (collection.contains("/namespaces/")) {
                assertThat(client.ask(WireRequest.of("DELETE", collection + "?gracePeriodSeconds=0")).status())
                        .isEqualTo(200);
            }
        }
    }

    private static List<String> leaked(Map<String, Integer> before, Map<String, Integer> after) {
        List<String> leaks = new ArrayList<>();
        after.forEach((name, count) -> {
            if (JAVAS_OWN.matcher(name).find()) {
                return;
            }
            // The server's own pool grows to its fixed size and no further.
            int allowed = name.startsWith("http") || name.isEmpty() ? 18 : 1;
            if (count > before.getOrDefault(name, 0) + allowed) {
                leaks.add(name + ": " + count + " after " + before.getOrDefault(name, 0));
            }
        });
        return leaks;
    }

    /** One seed object and the requests against it. */
    private static final class FuzzCase {
        private final WireClient client;
        private final @Nullable Http2Client second;
        private final Subject subject;
        private final String name;
        private final Dice dice;
        private final RequestMaker maker;
        private final List<String> made = new ArrayList<>();
        private int asked;

        FuzzCase(WireClient client, @Nullable Http2Client second, Subject subject, String name, Dice dice,
                List<WireRequest> recorded,
                List<byte[]> binary) {
            this.client = client;
            this.second = second;
            this.subject = subject;
            this.name = name;
            this.dice = dice;
            this.maker = new RequestMaker(dice, subject, recorded, binary);
        }

        int asked() {
            return asked;
        }

        void run() throws IOException {
            String path = subject.collection() + "/" + name;
            made.add(path);
            WireResponse created = client
                    .ask(WireRequest.json("POST", subject.collection(), subject.named(name).toString()));
            assertThat(created.status()).as("a valid object: %s", created).isEqualTo(201);
            WireResponse before = get(path);
            for (int i = dice.below(3); i >= 0 && before.json() instanceof ObjectNode object
                    && before.isSuccess(); i--) {
                WireRequest request = maker.next(name, object);
                WireResponse answer = answer(request);
                asked++;
                note(request, answer);
                Checks.check(request, answer);
                WireResponse after = get(path);
                String story = "%s%n→ %s%nbefore: %s%nafter: %s".formatted(request, answer, before, after);
                if (mustNotChange(request, answer)) {
                    assertThat(after.text()).as(story).isEqualTo(before.text());
                }
                if (answer.isSuccess() && answer.isJson() && !request.target().contains("dryRun")) {
                    stored(request, answer, after, path, story);
                }
                if (!after.text().equals(before.text()) && after.isSuccess()) {
                    checkValid(path, after, story);
                }
                before = after;
            }
        }

        private WireResponse answer(WireRequest request) throws IOException {
            WireResponse answer = second == null ? null : second.ask(request);
            return answer == null ? client.ask(request) : answer;
        }

        /** Records created objects for cleanup. */
        private void note(WireRequest request, WireResponse answer) {
            if (answer.status() == 201 && answer.isJson()) {
                String path = request.target().replaceAll("\\?.*", "");
                JsonNode metadata = answer.json().path("metadata");
                if (metadata.has("uid")) {
                    made.add(request.method().equals("POST") ? path + "/" + segment(metadata) : path);
                }
            }
        }

        /** Encodes the name as a path segment. Role names may contain almost any character. */
        private static String segment(JsonNode metadata) {
            return URLEncoder.encode(metadata.path("name").asText(), StandardCharsets.UTF_8).replace("+", "%20");
        }

        private WireResponse get(String path) throws IOException {
            return client.ask(WireRequest.of("GET", path));
        }

        private static boolean mustNotChange(WireRequest request, WireResponse answer) {
            boolean cutOff = request.announced() > request.body().length;
            boolean refused = answer.status() >= 400 && request.isProper();
            boolean reads = List.of("GET", "HEAD", "OPTIONS").contains(request.method());
            boolean dry = answer.isSuccess() && request.target().contains("dryRun=All");
            return cutOff || refused || reads || dry;
        }

        /** Asserts that a later read returns the object that the write's response showed. */
        private void stored(WireRequest request, WireResponse answer, WireResponse after, String path, String story)
                throws IOException {
            JsonNode shown = answer.json();
            String asked = request.target().replaceAll("\\?.*", "");
            boolean whole = shown.path("metadata").path("uid").isTextual()
                    && !shown.path("apiVersion").asText().startsWith("meta.k8s.io/");
            if (!whole || shown.path("metadata").has("deletionTimestamp")) {
                return;
            }
            if ((request.method().equals("PUT") || request.method().equals("PATCH")) && asked.equals(path)
                    && after.isSuccess()) {
                assertThat(after.json()).as(story).isEqualTo(shown);
            }
            if (request.method().equals("POST") && asked.equals(subject.collection()) && answer.status() == 201) {
                String other = asked + "/" + segment(shown.path("metadata"));
                WireResponse read = get(other);
                assertThat(read.json()).as("%s%n%s: %s", story, other, read).isEqualTo(shown);
                checkValid(other, read, story);
            }
        }

        /**
         * Asserts that writing the stored object back in either encoding is a no-op, and that it can be read in all
         * other representations.
         */
        private void checkValid(String path, WireResponse stored, String story) throws IOException {
            String target = path + "?fieldValidation=Strict";
            WireResponse again = client.ask(WireRequest.json("PUT", target, stored.text()));
            assertThat(again.status()).as("%s%nput back: %s", story, again).isEqualTo(200);
            assertThat(again.json()).as("%s%nput back: %s", story, again).isEqualTo(stored.json());
            WireResponse yaml = client.ask(WireRequest.of("GET", path).with("Accept: application/yaml"));
            WireResponse back = client.ask(WireRequest.of("PUT", target).with("Content-Type: application/yaml")
                    .with(yaml.body()));
            assertThat(back.status()).as("%s%nput back: %s%nas %s", story, yaml, back).isEqualTo(200);
            assertThat(back.json()).as("%s%nput back: %s", story, yaml).isEqualTo(stored.json());
            for (String form : List.of("Table", "PartialObjectMetadata")) {
                WireResponse presented = client.ask(WireRequest.of("GET", path)
                        .with("Accept: application/json;as=" + form + ";v=v1;g=meta.k8s.io"));
                assertThat(presented.status()).as("%s%n%s", story, presented).isEqualTo(200);
            }
        }

        /** Deletes the objects that the case created, removing their finalizers. */
        void tidy() throws IOException {
            for (String path : made) {
                client.ask(WireRequest.of("DELETE", path + "?gracePeriodSeconds=0&propagationPolicy=Background"));
                if (get(path).isSuccess()) {
                    client.ask(WireRequest.of("PATCH", path).with("Content-Type: application/merge-patch+json")
                            .with("{\"metadata\":{\"finalizers\":null}}"
                                    .getBytes(StandardCharsets.UTF_8)));
                    client.ask(WireRequest.of("DELETE", path + "?gracePeriodSeconds=0"));
                }
                WireResponse namespace = get(path);
                if (namespace.json() instanceof ObjectNode object && object.path("kind").asText().equals("Namespace")) {
                    object.withObject("/spec").remove("finalizers");
                    client.ask(WireRequest.json("PUT", path + "/finalize", object.toString()));
                }
                WireResponse left = get(path);
                assertThat(left.status()).as("%s is still there: %s", path, left).isEqualTo(404);
            }
        }
    }
}
