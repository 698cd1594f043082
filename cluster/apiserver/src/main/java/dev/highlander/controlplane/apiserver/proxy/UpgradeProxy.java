package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.SocketDuplex;
import dev.highlander.controlplane.apiserver.streams.Relay;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Proxies HTTP upgrade requests, such as WebSocket and SPDY. If the upstream responds with 101, bytes are relayed in
 * both directions.
 */
final class UpgradeProxy {
    private static final int CONNECT_MILLIS = 10_000;
    private static final int SWITCHING = 101;

    private UpgradeProxy() {}

    static void forward(Upstream upstream, String path, Exchange exchange, Map<String, List<String>> headers,
            SSLContext security, String serverName) throws IOException {
        Socket socket = connect(upstream, security, serverName);
        try {
            InputStream input = new BufferedInputStream(socket.getInputStream());
            socket.getOutputStream().write(request(upstream, path, exchange, headers));
            ResponseHead head = ResponseHead.read(input);
            String protocol = head.headers().getOrDefault("upgrade", "");
            if (head.status() != SWITCHING || protocol.isEmpty()) {
                exchange.respond(head.status() == SWITCHING ? 502 : head.status(), Map.of(), new byte[0]);
                return;
            }
            head.headers().remove("upgrade");
            head.headers().remove("connection");
            Duplex client = exchange.change(protocol, head.headers());
            Relay.run(client, new SocketDuplex(socket, input));
        } finally {
            socket.close();
        }
    }

    private static Socket connect(Upstream upstream, SSLContext security, String serverName) {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(upstream.address(), upstream.port()), CONNECT_MILLIS);
            if (!upstream.scheme().equals("https")) {
                return socket;
            }
            SSLSocket secured = (SSLSocket) security.getSocketFactory().createSocket(socket,
                    upstream.address().getHostAddress(), upstream.port(), true);
            if (!serverName.isEmpty()) {
                SSLParameters parameters = secured.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName(serverName)));
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secured.setSSLParameters(parameters);
            }
            return secured;
        } catch (IOException e) {
            throw HttpProxy.unreachable(upstream, e);
        }
    }

    private static byte[] request(Upstream upstream, String path, Exchange exchange,
            Map<String, List<String>> headers) {
        StringBuilder request = new StringBuilder(exchange.method()).append(' ').append(path.isEmpty() ? "/" : path);
        if (!exchange.rawQuery().isEmpty()) {
            request.append('?').append(exchange.rawQuery());
        }
        request.append(" HTTP/1.1\r\nHost: ").append(upstream.authority())
                .append("\r\nConnection: Upgrade\r\nUpgrade: ")
                .append(exchange.header("Upgrade")).append("\r\n");
        headers.forEach((name, values) -> values
                .forEach(value -> request.append(name).append(": ").append(value).append("\r\n")));
        return request.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

}
