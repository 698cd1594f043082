package dev.highlander.e2e.generated;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends four requests a second to a Service until it is closed, each on a new connection. Every fourth is a numbered write. */
final class Client implements AutoCloseable {
    private static final int PAUSE_MILLIS = 250;
    private static final int REQUESTS_PER_WRITE = 4;
    private static final int CONNECT_TIMEOUT_MILLIS = 500;
    private static final int READ_TIMEOUT_MILLIS = 2000;
    private static final Pattern RESPONSE = Pattern.compile("(?s)HTTP/1\\.[01] 200 .*\r\n\r\n((?:\\S+ ){6}\\S+)\n");

    private final InetSocketAddress address;
    private final ScheduledExecutorService thread = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("generated-client").factory());
    /** Guarded by {@code this}. A request's number is its index. */
    private final List<Request> requests = new ArrayList<>();

    private record Request(long sentNanos, Optional<Instance> server) {}

    Client(String clusterIp) {
        address = new InetSocketAddress(clusterIp, Manifest.PORT);
        var _ = thread.scheduleWithFixedDelay(this::sendNext, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The number of completed requests, which serves as a logical timestamp. */
    synchronized int requests() {
        return requests.size();
    }

    /** The instance that has responded to all of the last requests, if one has. */
    synchronized Optional<Instance> steadyServer(int count) {
        List<Optional<Instance>> servers = requests.subList(Math.max(0, requests.size() - count), requests.size())
                .stream().map(Request::server).distinct().toList();
        return requests.size() >= count && servers.size() == 1 ? servers.getFirst() : Optional.empty();
    }

    synchronized Optional<Instance> lastServer() {
        return requests.reversed().stream().flatMap(request -> request.server.stream()).findFirst();
    }

    /** The sum of the times from each failed request to the next request. */
    synchronized Duration outageSince(int firstRequest) {
        long nanos = 0;
        for (int i = firstRequest; i + 1 < requests.size(); i++) {
            if (requests.get(i).server.isEmpty()) {
                nanos += requests.get(i + 1).sentNanos - requests.get(i).sentNanos;
            }
        }
        return Duration.ofNanos(nanos);
    }

    synchronized List<Integer> acknowledgedWrites() {
        List<Integer> numbers = new ArrayList<>();
        for (int number = 0; number < requests.size(); number += REQUESTS_PER_WRITE) {
            if (requests.get(number).server.isPresent()) {
                numbers.add(number);
            }
        }
        return numbers;
    }

    @Override
    public void close() {
        thread.close();
    }

    private void sendNext() {
        int number = requests();
        long sent = System.nanoTime();
        Optional<Instance> server = send(number % REQUESTS_PER_WRITE == 0 ? "/cgi-bin/write?" + number : "/");
        synchronized (this) {
            requests.add(new Request(sent, server));
        }
    }

    private Optional<Instance> send(String path) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            Matcher response = RESPONSE
                    .matcher(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return response.matches() ? Optional.of(Instance.parse(response.group(1))) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
