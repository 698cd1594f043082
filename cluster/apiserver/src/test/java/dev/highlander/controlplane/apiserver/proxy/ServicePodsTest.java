package dev.highlander.controlplane.apiserver.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServicePodsTest {
    private static ObjectNode tree(String json) {
        try {
            return (ObjectNode) Json.mapper().readTree(json.replace('\'', '"'));
        } catch (IOException e) {
            throw new IllegalArgumentException(json, e);
        }
    }

    private static ObjectNode pod(String app, String address, boolean ready) {
        return tree(
                """
                        {'metadata': {'labels': {'app': '%s'}}, 'spec': {'containers': [{'ports': [{'name': 'web', 'containerPort': 8080}]}]},
                         'status': {'podIP': '%s', 'hostIP': '10.0.0.1', 'conditions': [{'type': 'Ready', 'status': '%s'}]}}"""
                        .formatted(app, address, ready ? "True" : "False"));
    }

    @Test
    void aRequestGoesToReadyPodsOfTheServiceAtTheirOwnPort() {
        ObjectNode service = tree(
                """
                        {'spec': {'selector': {'app': 'a'}, 'ports': [{'name': 'http', 'port': 80, 'targetPort': 'web'}, {'name': 'raw', 'port': 81}]}}""");
        List<ObjectNode> pods = List.of(pod("a", "10.1.0.1", true), pod("a", "10.1.0.2", false),
                pod("b", "10.1.0.3", true));
        for (String port : List.of("http", "80")) {
            assertThat(ServicePods.of(ProxyName.parse("s:" + port), service, pods)).extracting(Upstream::authority)
                    .containsExactly("10.1.0.1:8080");
        }
        assertThat(ServicePods.of(ProxyName.parse("https:s:raw"), service, pods))
                .extracting(Upstream::scheme, Upstream::port).containsExactly(tuple("https", 81));
        assertThatThrownBy(() -> ServicePods.of(ProxyName.parse("s:other"), service, pods))
                .isInstanceOf(StatusException.class).hasMessageContaining("no service port \"other\"");
    }

    @Test
    void refusesToProxyToServersLocalAddresses() {
        assertThat(Upstream.at("http", "127.0.0.1", "127.0.0.1", 80).port()).isEqualTo(80);
        for (String address : List.of("127.0.0.1", "169.254.169.254", "0.0.0.0", "::1")) {
            assertThatThrownBy(() -> Upstream.at("http", address, "10.0.0.1", 80)).isInstanceOf(StatusException.class)
                    .hasMessageContaining("address not allowed");
        }
        assertThatThrownBy(() -> Upstream.at("http", "evil.example.com", "10.0.0.1", 80))
                .isInstanceOf(StatusException.class).hasMessageContaining("not an IP address");
    }

    @Test
    void aNameHasASchemeAndAPortOrNot() {
        assertThat(ProxyName.parse("web")).isEqualTo(new ProxyName("http", "web", ""));
        assertThat(ProxyName.parse("web:8080")).isEqualTo(new ProxyName("http", "web", "8080"));
        assertThat(ProxyName.parse("https:web:")).isEqualTo(new ProxyName("https", "web", ""));
        assertThatThrownBy(() -> ProxyName.parse("ftp:web:21")).isInstanceOf(StatusException.class);
    }
}
