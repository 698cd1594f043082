package dev.highlander.server.envtest;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * Responds to envtest's health check of etcd, and stores nothing: the API server keeps its objects itself. It loads next to no classes,
 * because envtest starts the API server only after this is healthy.
 */
public final class EtcdStandIn {
    private static final String FLAG = "--listen-client-urls";
    private static final int READ_TIMEOUT_MILLIS = 2000;
    private static final String HEALTHY = """
            HTTP/1.1 200 OK\r
            Content-Type: application/json\r
            Connection: close\r
            Content-Length: 17\r
            \r
            {"health":"true"}""";
    private static final String UNSUPPORTED = """
            HTTP/1.1 501 Not Implemented\r
            Connection: close\r
            \r
            This is Highlander's stand-in for etcd. It serves /health only.
            """;

    private EtcdStandIn() {}

    /** Takes etcd's flags, and serves until the process is ended. */
    public static void main(String[] arguments) throws IOException {
        URI url = URI.create(listenUrl(arguments));
        try (ServerSocket server = new ServerSocket(url.getPort(), 0, InetAddress.getByName(url.getHost()))) {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    respond(client);
                } catch (IOException e) {
                    System.err.println("etcd stand-in: a request failed: " + e);
                }
            }
        }
    }

    private static String listenUrl(String[] arguments) {
        String urls = "http://127.0.0.1:2379";
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].equals(FLAG) && i + 1 < arguments.length) {
                urls = arguments[i + 1];
            } else if (arguments[i].startsWith(FLAG + "=")) {
                urls = arguments[i].substring(FLAG.length() + 1);
            }
        }
        return urls.split(",", -1)[0];
    }

    private static void respond(Socket client) throws IOException {
        client.setSoTimeout(READ_TIMEOUT_MILLIS);
        BufferedReader in = new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
        String request = in.readLine();
        String header = request;
        while (header != null && !header.isEmpty()) {
            header = in.readLine();
        }
        boolean health = request != null && request.startsWith("GET /health");
        client.getOutputStream().write((health ? HEALTHY : UNSUPPORTED).getBytes(StandardCharsets.US_ASCII));
    }
}
