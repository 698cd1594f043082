package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

class TcpSocketTest {
    @Test
    void aWriteThatNobodyTakesTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket socket = Connections.tcpSocket()) {
            socket.connect(silent.getLocalSocketAddress());
            socket.setSoTimeout(200);
            OutputStream out = socket.getOutputStream();
            byte[] megabyte = new byte[1 << 20];

            assertThatThrownBy(() -> {
                while (true) {
                    out.write(megabyte);
                }
            }).isInstanceOf(SocketTimeoutException.class);
        }
    }
}
