package dev.highlander.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkChoosesTheEncodingAndIsDropped(Charset charset) {
        assertThat(FileText.decode("\uFEFFZürich".getBytes(charset))).isEqualTo("Zürich");
    }

    @Test
    void aMalformedByteSpoilsNothingElse() {
        assertThat(FileText.decode(new byte[]{(byte) 0xFC, '\n', 'a'})).isEqualTo("\uFFFD\na");
        assertThat(FileText.decode(new byte[0])).isEmpty();
    }
}
