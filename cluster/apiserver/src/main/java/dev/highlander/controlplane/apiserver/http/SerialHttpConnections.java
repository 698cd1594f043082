package dev.highlander.controlplane.apiserver.http;

import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * HTTP/1.1 connections that only one thread reads at a time.
 *
 * <p>Jetty 12.1 (up to 12.1.15 at least) responds to a malformed request on a second thread, which resumes reading while the first may
 * still hold the read buffer. The buffer then returns to the pool while it is in use, and corrupts another client's connection.
 */
final class SerialHttpConnections extends HttpConnectionFactory {
    private SerialHttpConnections(HttpConfiguration configuration) {
        super(configuration);
    }

    /** Declared as the superclass, so that a caller on Jetty 12.0 does not load this one. */
    static HttpConnectionFactory create(HttpConfiguration configuration) {
        return new SerialHttpConnections(configuration);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        HttpConnection connection = new HttpConnection(getHttpConfiguration(), connector, endPoint) {
            private final ReentrantLock reading = new ReentrantLock();

            @Override
            public void onFillable() {
                reading.lock();
                try {
                    super.onFillable();
                } finally {
                    reading.unlock();
                }
            }
        };
        connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
        return configure(connection, connector, endPoint);
    }
}
