package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JavaRuntimeTest {
    @Test
    void listsExactlyTheSecurityProvidersOfItsModules() throws IOException {
        List<String> expected = new ArrayList<>();
        for (Provider provider : Security.getProviders()) {
            if (JavaRuntime.MODULES.contains(provider.getClass().getModule().getName())) {
                expected.add("security.provider." + (expected.size() + 1) + "=" + provider.getName());
            }
        }

        assertThat(JavaRuntime.withoutAbsentProviders(
                Files.readAllLines(Path.of(System.getProperty("java.home"), "conf/security/java.security"))))
                .filteredOn(line -> line.startsWith("security.provider.")).isNotEmpty().isEqualTo(expected);
    }
}
