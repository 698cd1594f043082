package dev.highlander.testsupport;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** The operating system's error messages in this machine's language. Each method provokes its error on loopback. */
public final class SystemMessages {
    private SystemMessages() {}

    /** Returns the local wording of "Connection refused". */
    public static String connectionRefused() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Ports.next())) {
            throw new AssertionError("something listens on the unused port " + socket.getPort());
        } catch (ConnectException e) {
            return String.valueOf(e.getMessage());
        } catch (IOException e) {
            throw new AssertionError("expected a refused connection", e);
        }
    }

    /** Returns the local wording of "Address already in use". */
    public static String addressInUse() {
        try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(first.getLocalPort(), 1, first.getInetAddress())) {
            throw new AssertionError("two sockets listen on port " + second.getLocalPort());
        } catch (BindException e) {
            return String.valueOf(e.getMessage());
        } catch (IOException e) {
            throw new AssertionError("expected an address in use", e);
        }
    }
}
