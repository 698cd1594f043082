package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {
    private final List<String> log = new ArrayList<>();
    private int laterSteps;

    @Test
    void aRejectedStepDoesNotSkipTheLaterOnesAndIsLoggedOnce() {
        RepeatedTask task = new RepeatedTask("label the pod", log::add, () -> {
            throw new IOException("the webhook is down");
        }, () -> laterSteps++);
        task.runOnce();
        task.runOnce();
        assertThat(laterSteps).isEqualTo(2);
        assertThat(log).containsExactly("cannot label the pod error=\"the webhook is down\"");
    }

    @Test
    void anUncheckedExceptionDoesNotEndTheTaskAndIsLoggedWithItsOrigin() {
        RepeatedTask task = new RepeatedTask("read the pod", log::add, () -> {
            throw new IllegalStateException("unexpected");
        }, () -> laterSteps++);
        task.runOnce();
        task.runOnce();
        assertThat(laterSteps).isEqualTo(2);
        assertThat(log).singleElement().asString().contains("IllegalStateException: unexpected", "RepeatedTaskTest");
    }
}
