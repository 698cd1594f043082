package dev.highlander.ownership.raft.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** A gRPC server with a node's TLS setup and no services. An accepted client gets UNIMPLEMENTED. */
final class TestServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("nothing/Nothing")
            .setRequestMarshaller(new Nothing()).setResponseMarshaller(new Nothing()).build();

    private final Server server;

    TestServer(NodeTls tls) throws Exception {
        this.server = tls.server()
                .customize(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                        EnumSet.allOf(GrpcServices.Type.class))
                .build().start();
    }

    String address() {
        return HOST + ":" + server.getPort();
    }

    int port() {
        return server.getPort();
    }

    /** A client's TLS context, which can be shared between connections. */
    static SslContext client(GrpcTlsConfig channels) {
        return GrpcUtil.buildSslContextForClient(channels);
    }

    /** Makes a call on a new connection. */
    Optional<X509Certificate> call(GrpcTlsConfig channels) throws Exception {
        return call(client(channels));
    }

    /**
     * Makes a call on a new connection. Returns the server's certificate, or empty if either side rejected the
     * handshake.
     */
    Optional<X509Certificate> call(SslContext client) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress(HOST, server.getPort()).sslContext(client).build();
        try {
            ClientCall<byte[], byte[]> call = channel.newCall(METHOD, CallOptions.DEFAULT);
            CompletableFuture<Status> ended = new CompletableFuture<>();
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    ended.complete(status);
                }
            }, new Metadata());
            call.sendMessage(new byte[0]);
            call.halfClose();
            Status status = ended.get(60, TimeUnit.SECONDS);
            if (status.getCode() == Status.Code.UNAVAILABLE) {
                return Optional.empty();
            }
            if (status.getCode() != Status.Code.UNIMPLEMENTED) {
                throw new AssertionError("expected a call to be refused or answered, and found " + status,
                        status.getCause());
            }
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            if (session == null) {
                throw new AssertionError("an answer without TLS");
            }
            return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } finally {
            channel.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    /** Messages without content. */
    private static final class Nothing implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    }
}
