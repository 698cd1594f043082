package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;

/**
 * A GET with the kubelet's headers, which follows redirects to the same host. Written on sockets, because the JDK's client refuses a Host or Connection header
 * and adds headers of its own.
 */
final class HttpProbe {
    /** How much of a body the kubelet reads. */
    static final int BODY_LIMIT = 10 * 1024;
    private static final int MOST_REQUESTS = 10;
    private static final int LONGEST_LINE = 16 * 1024;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final Set<String> HTTP_1_ONLY = Set.of("Connection", "Keep-Alive", "Proxy-Connection",
            "Transfer-Encoding", "Upgrade");

    private final Connections connections;
    /** Sorted, as Go writes them. */
    private final Map<String, List<String>> headers = new TreeMap<>();
    private final String userAgent;
    private final String host;

    private record Response(int status, String location) {}

    /**
     * A probe.
     *
     * @param given the probe's headers, each as {@code NAME: VALUE}
     */
    HttpProbe(Connections connections, String defaultUserAgent, List<String> given) {
        this.connections = connections;
        for (String header : given) {
            int colon = header.indexOf(':');
            if (colon < 1 || header.contains("\r") || header.contains("\n")) {
                throw new IllegalArgumentException("a header of the probe has no name, or more than one line");
            }
            headers.computeIfAbsent(canonical(header.substring(0, colon)), _ -> new ArrayList<>())
                    .add(header.substring(colon + 1).strip());
        }
        this.userAgent = take("User-Agent", defaultUserAgent);
        this.host = take("Host", "");
        if (headers.computeIfAbsent("Accept", _ -> List.of("*/*")).getFirst().isEmpty()) {
            headers.remove("Accept");
        }
    }

    /** Returns the status of the last response. */
    int get(String scheme, Endpoint endpoint, String path) throws IOException {
        URI url = URI.create(scheme + "://" + endpoint + escape(path.startsWith("/") ? path : "/" + path));
        String hostHeader = host.isEmpty() ? endpoint.toString() : host;
        for (int i = 0; i < MOST_REQUESTS; i++) {
            Response response = send(url, endpoint.host(), hostHeader);
            if (!REDIRECTS.contains(response.status) || response.location.isEmpty()) {
                return response.status;
            }
            URI location = URI.create(escape(response.location));
            URI next = url.resolve(location);
            if (!String.valueOf(url.getHost()).equals(next.getHost())) {
                return response.status;
            }
            url = next;
            hostHeader = location.getRawAuthority() == null ? hostHeader : location.getRawAuthority();
        }
        throw new IOException("stopped after " + MOST_REQUESTS + " redirects");
    }

    private Response send(URI url, String address, String hostHeader) throws IOException {
        boolean tls = "https".equals(url.getScheme());
        Endpoint endpoint = new Endpoint(address, url.getPort() >= 0 ? url.getPort() : tls ? 443 : 80);
        String target = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        if (!tls) {
            try (Socket socket = connections.open(endpoint)) {
                return overHttp1(socket, target, hostHeader);
            }
        }
        try (SSLSocket socket = UnverifiedTls.over(connections.open(endpoint), endpoint, "h2", "http/1.1")) {
            if (!"h2".equals(socket.getApplicationProtocol())) {
                return overHttp1(socket, target, hostHeader);
            }
            int status = overHttp2(socket, target, hostHeader);
            if (!REDIRECTS.contains(status)) {
                return new Response(status, "");
            }
        }
        // Of an HTTP/2 response only the status is decoded, so the location takes a second request.
        try (Socket socket = UnverifiedTls.over(connections.open(endpoint), endpoint, "http/1.1")) {
            return overHttp1(socket, target, hostHeader);
        }
    }

    private int overHttp2(Socket socket, String target, String hostHeader) throws IOException {
        List<String> fields = new ArrayList<>(
                List.of(":authority", hostHeader, ":method", "GET", ":path", target, ":scheme", "https"));
        headers.forEach((name, values) -> {
            if (!HTTP_1_ONLY.contains(name)) {
                values.forEach(value -> fields.addAll(List.of(name.toLowerCase(Locale.ROOT), value)));
            }
        });
        if (!userAgent.isEmpty()) {
            fields.addAll(List.of("user-agent", userAgent));
        }
        return Http2.exchange(socket, fields, new byte[0]).status();
    }

    private Response overHttp1(Socket socket, String target, String hostHeader) throws IOException {
        StringBuilder request = new StringBuilder("GET " + target + " HTTP/1.1\r\nHost: " + hostHeader + "\r\n")
                .append(userAgent.isEmpty() ? "" : "User-Agent: " + userAgent + "\r\n");
        headers.forEach((name, values) -> values.forEach(value -> request.append(name + ": " + value + "\r\n")));
        socket.getOutputStream().write(request.append("Connection: close\r\n\r\n").toString().getBytes(UTF_8));
        return read(new BufferedInputStream(socket.getInputStream()));
    }

    private static Response read(InputStream in) throws IOException {
        int status;
        Map<String, String> fields = new HashMap<>();
        do {
            String first = line(in);
            if (!first.matches("HTTP/1\\.[01] [0-9]{3}( .*)?")) {
                throw new IOException("the response is not HTTP/1");
            }
            status = Integer.parseInt(first.substring(9, 12));
            for (String line = line(in); !line.isEmpty(); line = line(in)) {
                String[] field = line.split(":", 2);
                String name = field[0].toLowerCase(Locale.ROOT);
                if (field.length == 2 && List.of("location", "content-length", "transfer-encoding").contains(name)) {
                    fields.put(name, field[1].strip());
                }
            }
        } while (status / 100 == 1 && status != 101);
        if (status >= 200 && status != 204 && status != 304) {
            skipBody(in, fields);
        }
        return new Response(status, fields.getOrDefault("location", ""));
    }

    /** The kubelet reads the start of the body, so a server sees no broken connection, and one that stalls fails the probe. */
    private static void skipBody(InputStream in, Map<String, String> fields) throws IOException {
        String length = fields.get("content-length");
        if (fields.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
            for (long left = BODY_LIMIT; left > 0;) {
                long size = Long.parseLong(line(in).split(";", 2)[0].strip(), 16);
                in.skipNBytes(Math.min(size, left));
                left = size <= 0 ? 0 : left - size;
                if (left > 0) {
                    String _ = line(in);
                }
            }
        } else if (length != null) {
            in.skipNBytes(Math.min(Long.parseLong(length), BODY_LIMIT));
        } else {
            byte[] _ = in.readNBytes(BODY_LIMIT);
        }
    }

    private static String line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() == LONGEST_LINE) {
                throw new EOFException(
                        "the response is incomplete, or has a line of more than " + LONGEST_LINE + " bytes");
            }
            line.write(next);
        }
        return line.toString(ISO_8859_1).stripTrailing();
    }

    private String take(String name, String otherwise) {
        List<String> values = headers.remove(name);
        return values == null ? otherwise : values.getFirst();
    }

    private static String canonical(String name) {
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char next = name.charAt(i);
            result.append(
                    i == 0 || name.charAt(i - 1) == '-' ? Character.toUpperCase(next) : Character.toLowerCase(next));
        }
        return result.toString();
    }

    /** Percent-encodes what a URL cannot contain, and leaves what is encoded already. */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (byte next : text.replaceAll("%(?![0-9a-fA-F]{2})", "%25").getBytes(UTF_8)) {
            escaped.append(next <= ' ' || next == 127 || "\"<>\\^`{|}".indexOf(next) >= 0
                    ? String.format(Locale.ROOT, "%%%02X", next & 0xff)
                    : String.valueOf((char) next));
        }
        return escaped.toString();
    }
}
