package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManagedFieldsStripperTest {
    private static final String OWNERS = "\"managedFields\":[{\"manager\":\"a]}\\\"\",\"fieldsV1\":{\"k:{\\\"ip\\\":\\\"1\\\"}\":{}}}]";

    private static String cut(String event) {
        byte[] bytes = ("before" + event + "after").getBytes(StandardCharsets.UTF_8);
        return new String(ManagedFieldsStripper.cut(bytes, 6, bytes.length - 11), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"name\":\"ö\"%s", "%s\"name\":\"ö\"", "\"labels\":{\"a\":\"b\"}%s,\"name\":\"ö\"", "%s"})
    void areCutOutOfTheObjectsMetadataWhereverTheyStand(String metadata) {
        String event = "{\"type\":\"ADDED\",\"object\":{\"kind\":\"Pod\",\"metadata\":{" + metadata + "},\"spec\":{}}}";
        String with = metadata.startsWith("%s") ? OWNERS + (metadata.equals("%s") ? "" : ",") : "," + OWNERS;

        assertThat(cut(event.formatted(with))).isEqualTo(event.formatted(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"name\":\"a\"},\"spec\":{%s}}}",
        "{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"name\":\"a\"},\"spec\":{\"metadata\":{%s}}}}",
        "{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"labels\":{%s}},\"spec\":{}}}",
        "{\"type\":\"ADDED\",\"object\":{\"status\":{%s},\"metadata\":{\"name\":\"a\"}}}"})
    void othersOfTheNameStay(String event) {
        String whole = event.formatted(OWNERS);

        assertThat(cut(whole)).isEqualTo(whole);
    }

    @Test
    void aResponseIsReadWithoutThem() {
        String json = "{\"metadata\":{\"name\":\"a\"," + OWNERS + "},\"spec\":{\"nodeName\":\"n\"}}";
        byte[] response = json.getBytes(StandardCharsets.UTF_8);

        assertThat(ManagedFieldsStripper.cutFromObject(response)).asString(StandardCharsets.UTF_8)
                .isEqualTo(json.replace("," + OWNERS, ""));
        assertThat(Responses.read(response, Pod.class).getSpec().getNodeName()).isEqualTo("n");
    }

    @Test
    void leavesIncompleteEventUnchanged() {
        String broken = "{\"object\":{\"metadata\":{\"managedFields\":[{\"manager\":\"";

        assertThat(cut(broken)).isEqualTo(broken);
        assertThat(cut("")).isEmpty();
    }
}
