package dev.highlander.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.bouncycastle.cert.X509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CacheableLibrariesTest {

    private static Path rewritten(Class<?> ofLibrary, Path folder) throws Exception {
        Path jar = Files.copy(Path.of(ofLibrary.getProtectionDomain().getCodeSource().getLocation().toURI()),
                folder.resolve("library.jar"));
        CacheableLibraries.rewrite(jar);
        return jar;
    }

    @Test
    void everyClassOfAnOldLibraryIsOfANewerVersionAndPassesTheVerifier(@TempDir Path folder) throws Exception {
        try (JarFile jar = new JarFile(rewritten(CommandLine.class, folder).toFile())) {
            assertThat(jar.stream().filter(entry -> entry.getName().matches("picocli/.*class"))).isNotEmpty()
                    .allSatisfy(entry -> {
                        ClassModel model = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
                        assertThat(model.majorVersion()).isGreaterThanOrEqualTo(ClassFile.JAVA_7_VERSION);
                        assertThat(ClassFile.of().verify(model)).isEmpty();
                    });
        }
    }

    @Test
    void aSignedLibraryKeepsItsManifestWithoutTheSignature(@TempDir Path folder) throws Exception {
        try (JarFile jar = new JarFile(rewritten(X509CertificateHolder.class, folder).toFile())) {
            assertThat(jar.stream().map(JarEntry::getName)).noneMatch(name -> name.endsWith(".SF"));
            assertThat(jar.getManifest().getEntries()).isEmpty();
            assertThat(jar.isMultiRelease()).isTrue();
        }
    }
}
