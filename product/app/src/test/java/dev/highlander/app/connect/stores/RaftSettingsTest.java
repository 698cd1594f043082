package dev.highlander.app.connect.stores;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftSettingsTest {
    @ParameterizedTest
    @CsvSource({"600ms, 150, 300", "1s, 150, 300", "5s, 750, 1500", "1m, 1500, 3000"})
    void theElectionTimeoutFollowsTheLease(String ttl, long shortest, long longest) throws InvalidConfigException {
        RaftConfig node = RaftSettings.node(ConfigReader.read("config.yaml",
                "{id: a, storageType: raft, raft: {members: 'a=127.0.0.1:7070', insecure: true}}",
                new ConfigSources(Optional.empty(), Map.of("HIGHLANDER_LEADER_LOCK_TTL", ttl), Map.of(), "host"))
                .config()).build();

        assertThat(node.electionMin()).hasMillis(shortest);
        assertThat(node.electionMax()).hasMillis(longest);
    }
}
