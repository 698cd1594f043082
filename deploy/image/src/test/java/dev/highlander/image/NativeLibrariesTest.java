package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeLibrariesTest {
    @Test
    void lddOutputYieldsLibrariesAndTheLinkerButNoVirtualLibrary() {
        assertThat(NativeLibraries.read("""
                	linux-vdso.so.1 (0x00007fa4f2d2a000)
                	libjvm.so => not found
                	libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007fa4f2b14000)
                	/lib64/ld-linux-x86-64.so.2 (0x00007fa4f2d2c000)
                """)).containsExactly(Path.of("/lib/x86_64-linux-gnu/libc.so.6"),
                Path.of("/lib64/ld-linux-x86-64.so.2"));
    }

    @Test
    void theJvmOfThisMachineNeedsTheCLibraryAndNothingOfItsOwnFolderIsCounted() throws Exception {
        Path java = Path.of(System.getProperty("java.home")).toRealPath();
        assertThat(NativeLibraries
                .of(new HostPlatform(Checkout.current()),
                        List.of(java.resolve("bin/java"), java.resolve("lib/server/libjvm.so")), java)
                .keySet()).anyMatch(file -> file.endsWith("libc.so.6")).noneMatch(file -> file.startsWith(java));
    }
}
