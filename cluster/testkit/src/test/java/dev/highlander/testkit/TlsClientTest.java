package dev.highlander.testkit;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The contract over TLS. */
@Tag("integration")
class TlsClientTest extends ClientContract {
    TlsClientTest() throws IOException {
        super(new TlsTransport());
    }
}
