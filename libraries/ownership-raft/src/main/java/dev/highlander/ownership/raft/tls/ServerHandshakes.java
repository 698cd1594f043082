package dev.highlander.ownership.raft.tls;

import java.net.SocketAddress;
import java.util.EnumSet;
import javax.net.ssl.SSLException;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.Future;

/**
 * Logs failed TLS handshakes on a node's gRPC server. A trust manager cannot do this: it sees neither the peer's
 * address nor clients that send no certificate or do not use TLS, and gRPC's own log of them is normally off.
 * Connections that close without sending data, such as TCP probes, are ignored.
 */
final class ServerHandshakes implements GrpcServices.Customizer {
    /** The alert with which a client cancels its own handshake (RFC 8446, 6.1). This is not a rejection. */
    private static final String USER_CANCELED = "user_canceled";

    private final SslContext context;
    private final NodeTls tls;

    ServerHandshakes(GrpcTlsConfig channels, NodeTls tls) {
        this.context = GrpcUtil.buildSslContextForServer(channels);
        this.tls = tls;
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return builder.protocolNegotiator(new ObservingNegotiator(InternalProtocolNegotiators.serverTls(context)));
    }

    private void ended(SocketAddress peer, Throwable failure) {
        if (failure instanceof SSLException && !String.valueOf(failure.getMessage()).contains(USER_CANCELED)) {
            tls.refused(peer.toString().replaceFirst("^[^/]*/", ""), failure);
        }
    }

    /** Wraps gRPC's TLS negotiator to observe each handshake. */
    private final class ObservingNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
        private final InternalProtocolNegotiator.ProtocolNegotiator negotiator;

        ObservingNegotiator(InternalProtocolNegotiator.ProtocolNegotiator negotiator) {
            this.negotiator = negotiator;
        }

        @Override
        public AsciiString scheme() {
            return negotiator.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new HandshakeObserver(negotiator.newHandler(grpc));
        }

        @Override
        public void close() {
            negotiator.close();
        }
    }

    /**
     * Waits for the first bytes, by which time the {@code SslHandler} is in the pipeline, then adds a listener to the
     * handshake and removes itself.
     */
    private final class HandshakeObserver extends ChannelInboundHandlerAdapter {
        private final ChannelHandler next;

        HandshakeObserver(ChannelHandler next) {
            this.next = next;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addAfter(context.name(), null, next);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            SslHandler handshake = context.pipeline().get(SslHandler.class);
            if (handshake != null) {
                SocketAddress peer = context.channel().remoteAddress();
                Future<Channel> ignored = handshake.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        ended(peer, done.cause());
                    }
                });
            }
            context.pipeline().remove(this);
            context.fireChannelRead(message);
        }
    }
}
