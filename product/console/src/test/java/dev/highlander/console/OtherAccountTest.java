package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A console without credentials, called by curl under several accounts. */
@Tag("integration")
class OtherAccountTest {
    private static final String NOBODY = "65534";

    private final SampleSource source = new SampleSource(SampleSource.NOW);
    @AutoClose
    private final Console console;

    OtherAccountTest() throws Exception {
        Tools.require("setpriv");
        Tools.require("curl");
        assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "only root may become others");
        console = Console.start(ConsoleSettings.loopback(0), source, source, source, new HighlanderMetrics(false),
                InstantSource.fixed(SampleSource.NOW));
    }

    @Test
    void anotherAccountReadsNothingAndGivesNoOrders() throws Exception {
        assertThat(curl("0", "GET", "/api/workloads")).endsWith("200");

        assertThat(curl(NOBODY, "GET", "/api/workloads")).contains("up --require-token").endsWith("401");
        assertThat(curl(NOBODY, "GET", "/api/events-stream")).endsWith("401");
        assertThat(curl(NOBODY, "POST", "/api/session")).endsWith("401");
        assertThat(curl(NOBODY, "POST", "/api/workloads/cron-job/default/report/run")).endsWith("401");
    }

    @Test
    void metricsAndProbesStayOpen() throws Exception {
        assertThat(curl(NOBODY, "GET", "/metrics")).endsWith("200");
        assertThat(curl(NOBODY, "GET", "/healthz")).endsWith("200");
    }

    /** Returns the body, followed by the status. */
    private String curl(String uid, String method, String path) throws Exception {
        String intent = ConsoleHandler.INTENT + ": " + path.substring(path.lastIndexOf('/') + 1);
        return ProcessResult
                .of("setpriv", "--reuid", uid, "curl", "-q", "--silent", "--noproxy", "*", "--max-time", "20",
                        "--request", method, "--header", intent, "--header", "Authorization: Bearer any", "--write-out",
                        "%{http_code}", "http://127.0.0.1:" + console.port() + path)
                .output();
    }
}
