package dev.highlander.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FencedWritesTest {
    private static final Interceptor.RequestTags NO_TAGS = new Interceptor.RequestTags() {
        @Override
        public <T> @Nullable T getTag(Class<T> type) {
            return null;
        }
    };

    private final Holding holding = new Holding();
    private final FencedWrites fence = new FencedWrites("default/mine", () -> Optional.of(holding.tenure));

    private Map<String, List<String>> sent(String method) {
        StandardHttpRequest request = new StandardHttpRequest(Map.of(), URI.create("https://server/api/v1/pods"),
                method, "");
        StandardHttpRequest.Builder builder = request.newBuilder();
        fence.before(builder, request, NO_TAGS);
        return builder.build().headers();
    }

    @Test
    void writesCarryShardAndHolderHeaders() {
        assertThat(sent("POST")).as("before it has joined").isEmpty();
        holding.renew().owns(List.of("a"));
        assertThat(sent("PATCH")).containsEntry(FencedWrites.SHARD, List.of("default/mine"))
                .containsEntry(FencedWrites.HOLDER, List.of("me"));
        assertThat(sent("GET")).isEmpty();
    }

    @Test
    void blocksWritesAfterLeaseExpires() {
        holding.renew().owns(List.of("a"));
        holding.time.pause(Holding.LEASE);
        assertThatThrownBy(() -> sent("DELETE")).hasMessageContaining("not sent: DELETE /api/v1/pods")
                .hasMessageContaining("default/mine ended 200 ms ago");
        assertThatCode(() -> sent("GET")).doesNotThrowAnyException();
    }
}
