package dev.highlander.controlplane.node.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.apache.ratis.thirdparty.com.google.protobuf.Int32Value;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Against grpc-java's server, in the copy that Ratis ships. The wrapper types have the wire format of the health messages. */
class GrpcHealthCheckTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LONG_NAME = "x".repeat(300);
    private static final Map<String, Integer> STATUSES = Map.of("", 1, LONG_NAME, 1, "down", 2, "starting", 0);

    private final Server server;

    GrpcHealthCheckTest() throws IOException {
        MethodDescriptor<StringValue, Int32Value> check = MethodDescriptor
                .newBuilder(ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                        ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("grpc.health.v1.Health/Check").build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("grpc.health.v1.Health")
                        .addMethod(check, ServerCalls.asyncUnaryCall((request, response) -> {
                            Integer status = STATUSES.get(request.getValue());
                            if (status == null) {
                                response.onError(Status.NOT_FOUND.asException());
                            } else {
                                response.onNext(Int32Value.of(status));
                                response.onCompleted();
                            }
                        })).build())
                .build().start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    void onlyServingIsHealthy() {
        assertThat(call("")).isEqualTo(ProbeResult.good(""));
        assertThat(call(LONG_NAME)).isEqualTo(ProbeResult.good(""));
        assertThat(call("down")).isEqualTo(ProbeResult.bad("service unhealthy (responded with \"NOT_SERVING\")"));
        assertThat(call("starting")).isEqualTo(ProbeResult.bad("service unhealthy (responded with \"UNKNOWN\")"));
        assertThat(call("other")).isEqualTo(ProbeResult.bad("health rpc failed: the server does not implement "
                + "grpc.health.v1.Health or does not know the service \"other\""));
    }

    @Test
    void aServerThatNeverRespondsTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(
                    GrpcHealthCheck.call("kube-probe", "127.0.0.1", silent.getLocalPort(), "", Duration.ofSeconds(1)))
                    .isEqualTo(
                            ProbeResult.bad("timeout: health rpc to 127.0.0.1:" + silent.getLocalPort()
                                    + " did not complete within 1s"));
        }
    }

    private ProbeResult call(String service) {
        return GrpcHealthCheck.call("kube-probe", "127.0.0.1", server.getPort(), service, TIMEOUT);
    }
}
