package dev.highlander.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Rewrites copies of libraries so that the AOT cache (JEP 483) can include them. The cache skips signed
 * jars and Java 5 classes, which have no stack maps, so those would be loaded and verified at every start. The code's
 * behaviour does not change.
 */
public final class CacheableLibraries {

    private CacheableLibraries() {}

    /** Rewrites the given jars in place. They and their dependencies must be on the class path. */
    public static void main(String[] jars) throws IOException {
        for (String jar : jars) {
            rewrite(Path.of(jar));
        }
    }

    static void rewrite(Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar); Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (Path file : files.toList()) {
                String name = file.toString();
                if (name.endsWith(".class")) {
                    addStackMaps(file);
                } else if (name.matches("/META-INF/[^/]*\\.(SF|RSA|DSA|EC)")) {
                    Files.delete(file);
                }
            }
            dropDigests(zip.getPath(JarFile.MANIFEST_NAME));
        }
    }

    private static void addStackMaps(Path file) throws IOException {
        ClassModel old = ClassFile.of().parse(Files.readAllBytes(file));
        if (old.majorVersion() < ClassFile.JAVA_6_VERSION) {
            ClassTransform newer = (builder, part) -> builder
                    .with(part instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0) : part);
            Files.write(file, ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS).transformClass(old,
                    newer.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL))));
        }
    }

    /** Removes the per-entry digests from the manifest. Maven has already verified the jar's checksum. */
    private static void dropDigests(Path file) throws IOException {
        Manifest manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(file)));
        manifest.getEntries().clear();
        try (OutputStream out = Files.newOutputStream(file)) {
            manifest.write(out);
        }
    }
}
