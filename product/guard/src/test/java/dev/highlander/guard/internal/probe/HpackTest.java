package dev.highlander.guard.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HpackTest {
    /** The codes of 302 and 307 are those of the examples in RFC 7541, C.5 and C.6. */
    @ParameterizedTest
    @CsvSource({"88, 200", "8e, 500", "4803333032, 302", "48826402, 302", "4883640eff, 307", "3fe11f2088, 200",
        "00073a73746174757303353033, 503"})
    void theStatusIsReadInEveryEncoding(String block, int status) throws IOException {
        assertThat(Hpack.status(ByteBuffer.wrap(HexFormat.of().parseHex(block)))).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "82", "48", "4803616263", "48850000000000", "007f"})
    void aBlockWithoutAStatusIsAnError(String block) {
        assertThatIOException().isThrownBy(() -> Hpack.status(ByteBuffer.wrap(HexFormat.of().parseHex(block))));
    }
}
