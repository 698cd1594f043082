package dev.highlander.testkit;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The contract of custom resources over TLS. */
@Tag("integration")
class TlsCustomResourceTest extends CustomResourceContract {
    TlsCustomResourceTest() throws IOException {
        super(new TlsTransport());
    }
}
