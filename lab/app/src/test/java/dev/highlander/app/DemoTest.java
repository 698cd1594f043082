package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.internal.NativeGate;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DemoTest {
    private final StringWriter output = new StringWriter();

    @Tag("long")
    @Timeout(400)
    @ParameterizedTest
    @ValueSource(strings = {"singleton", "singleton --store redis", "singleton --store postgres", "guard", "raft",
        "shards", "control-plane", "control-plane --store postgres,redis"})
    void eachSystemRecoversAndLeavesNoProcess(String arguments) {
        assumeTrue(NativeGate.isBuilt() || !arguments.equals("guard"), NativeGate.NOT_BUILT);
        List<ProcessHandle> before = ProcessHandle.current().children().toList();

        assertThat(demo(arguments)).as("%s", output).isZero();

        assertThat(output.toString()).containsSubsequence("FAULT: ", "ok: ", "Passed");
        assertThat(ProcessHandle.current().children()).isSubsetOf(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"raf | singleton, guard, raft", "raft --store redis | uses no external store",
        "singleton --store redis,postgres | takes only one", "singleton --store etcd | expected redis or postgres",
        "singleton --store redis://:secret@localhost | not an address"})
    void aMistakeIsExplained(String arguments, String message) {
        assertThat(demo(arguments)).isEqualTo(2);
        assertThat(output.toString()).contains(message).doesNotContain("secret");
    }

    private int demo(String arguments) {
        PrintWriter writer = new PrintWriter(output);
        return Main.commandLine().setOut(writer).setErr(writer).execute(("demo " + arguments).split(" "));
    }
}
