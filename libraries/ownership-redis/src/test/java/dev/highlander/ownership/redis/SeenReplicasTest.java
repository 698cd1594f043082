package dev.highlander.ownership.redis;

import static dev.highlander.ownership.redis.SeenReplicas.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeenReplicasTest {
    private static final SeenReplicas TWO_AT_A = new SeenReplicas(2, "a");

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 1", "3, 2", "4, 2"})
    void halfOfTheReplicasAreRequiredRoundedUp(int count, int required) {
        assertThat(new SeenReplicas(count, "a").required()).isEqualTo(required);
    }

    @Test
    void onlyReplicasThatAreInSyncCount() {
        Map<String, String> info = info("run_id:a master_repl_offset:90"
                + " slave0:ip=h,port=1,state=online,offset=80,lag=0 slave1:ip=h,port=2,state=wait_bgsave,offset=5,lag=0"
                + " slave2:ip=h,port=3,state=online,offset=0,lag=0 slave3:ip=h,port=0,state=online,offset=90,lag=0");
        assertThat(SeenReplicas.of(NONE, NONE, info)).isEqualTo(new SeenReplicas(1, "a"));
        assertThat(SeenReplicas.of(NONE, NONE,
                info("run_id:a master_repl_offset:0 slave0:ip=h,port=1,state=online,offset=0,lag=0")).count()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cut off                       | 2 | run_id:a total_net_repl_input_bytes:0 master_replid2:000
            cut off after its promotion   | 2 | run_id:a total_net_repl_input_bytes:9 master_replid2:f00
            restarted from a snapshot     | 2 | run_id:b total_net_repl_input_bytes:0 master_replid2:f00
            the same on Redis 7.0.0       | 2 | run_id:b redis_version:7.0.0 master_replid2:f00
            the same on Redis 6           | 2 | run_id:b redis_version:6.2.7 master_replid2:000
            INFO is refused               | 2 | ''
            promoted                      | 0 | run_id:b total_net_repl_input_bytes:9 master_replid2:f00
            promoted, and its backlog old | 0 | run_id:b total_net_repl_input_bytes:9 master_replid2:000
            promoted on Redis 6           | 0 | run_id:b redis_version:6.2.7 master_replid2:f00
            """)
    void onlyAPromotionResetsTheCount(String event, int count, String fields) {
        assertThat(SeenReplicas.of(TWO_AT_A, NONE, info(fields)).count()).as(event).isEqualTo(count);
        assertThat(SeenReplicas.of(TWO_AT_A, TWO_AT_A, info(fields)).count()).as(event).isEqualTo(count);
    }

    @Test
    void aProcessRemembersTheCountThroughARestartWithoutDataButNotThroughADeletion() {
        assertThat(SeenReplicas.of(NONE, TWO_AT_A, info("run_id:b"))).isEqualTo(new SeenReplicas(2, "b"));
        assertThat(SeenReplicas.of(NONE, TWO_AT_A, info("run_id:a")).count()).isZero();
    }

    private static Map<String, String> info(String fields) {
        return ServerAdvice.read(fields.replace(' ', '\n'));
    }
}
