package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockNameTest {
    @Test
    void aDnsNameIsPartOfItsLeasesName() {
        assertThat(new LockName("nightly-backup.eu").inKubernetes()).isEqualTo("guard.lock.nightly-backup.eu");
        assertThat(new LockName("nightly-backup.eu").inStore("t")).hasToString("highlander-lock:t:nightly-backup.eu");
    }

    @Test
    void similarNamesGetDifferentValidObjectNames() {
        assertThat(Stream.of("a-b", "a_b", "A_b", "a--b", "a..b", "a-b.", "_", "X".repeat(200))
                .map(name -> new LockName(name).inKubernetes())).doesNotHaveDuplicates()
                .allSatisfy(name -> assertThat(name).hasSizeLessThanOrEqualTo(253)
                        .matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "job:epoch", "a b", ".a", "a/b"})
    void otherNamesAreRefused(String name) {
        assertThatThrownBy(() -> new LockName(name)).isInstanceOf(UserError.class)
                .hasMessageContaining("NAME: found `" + name + "`");
    }
}
