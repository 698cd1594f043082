package dev.highlander.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.sharding.worker.Identity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    private static final Config CONNECTION = new ConfigBuilder(Config.empty()).withNamespace("shop").build();

    private static Identity identity(Map<String, String> variables) {
        return Replica.of("sites", CONNECTION, variables).identity();
    }

    @Test
    void inAPodItHasThePodsName() {
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1", "HOSTNAME", "operator-7f9-x2");
        assertThat(identity(pod)).isEqualTo(new Identity("shop", "sites", "operator-7f9-x2", "", ""));
        Map<String, String> told = Map.of("POD_NAME", "operator-0", "POD_NAMESPACE", "ops", "POD_UID", "u1");
        assertThat(identity(told)).isEqualTo(new Identity("ops", "sites", "operator-0", "u1", ""));
    }

    @Test
    void elsewhereEachProcessHasANameOfItsOwn() {
        Map<String, String> laptop = Map.of("HOSTNAME", "laptop");
        assertThat(identity(laptop).shard()).matches("sites-[0-9a-f]{8}").isNotEqualTo(identity(laptop).shard());
    }
}
