package dev.highlander.release;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.CtClass;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.AnnotationDefaultAttribute;

/** Runs japicmp over the public and protected members of two sets of classes. */
final class ApiComparison {
    private ApiComparison() {}

    /** Returns one line for each change to the given top-level types that breaks binary or source compatibility. */
    static SortedSet<String> breaks(Set<String> api, List<Path> before, List<Path> after)
            throws IOException, NotFoundException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(classPath(before));
        options.setNewClassPath(classPath(after));
        SortedSet<String> breaks = new TreeSet<>();
        for (JApiClass type : new JarArchiveComparator(options).compare(archives(before), archives(after))) {
            String name = type.getFullyQualifiedName();
            String topLevel = name.replaceFirst("\\$.*", "");
            if (!api.contains(topLevel) || type.getOldClass().isEmpty() || !isAccessible(type.getOldClass().get())) {
                continue;
            }
            add(breaks, name, type);
            if (type.getNewClass().isPresent()) {
                add(breaks, name + " superclass", type.getSuperclass());
                type.getInterfaces().forEach(it -> add(breaks, name + " implements " + it.getFullyQualifiedName(), it));
                type.getFields().forEach(field -> add(breaks, name + "#" + field.getName(), field));
                Stream.concat(type.getConstructors().stream(), type.getMethods().stream())
                        .forEach(method -> addMethod(breaks, name, method));
            }
        }
        return breaks;
    }

    /** A public class inside a package-private one is no API, although its class file says public. */
    private static boolean isAccessible(CtClass type) throws NotFoundException {
        CtClass outer = type.getDeclaringClass();
        return (Modifier.isPublic(type.getModifiers()) || Modifier.isProtected(type.getModifiers()))
                && (outer == null || isAccessible(outer));
    }

    private static void addMethod(SortedSet<String> breaks, String type, JApiBehavior method) {
        if (isInternal(method) || hasAnnotationDefault(method)) {
            return;
        }
        String name = type + "#" + method.getName() + method.getParameters().stream().map(JApiParameter::getType)
                .collect(Collectors.joining(", ", "(", ")"));
        add(breaks, name, method);
        method.getParameters().forEach(parameter -> add(breaks, name, parameter));
        if (method instanceof JApiMethod withResult) {
            add(breaks, name, withResult.getReturnType());
        }
    }

    private static boolean isInternal(JApiBehavior method) {
        return method.getAccessModifier().getOldModifier()
                .filter(access -> access.getLevel() < AccessModifier.PROTECTED.getLevel()).isPresent();
    }

    /** japicmp takes a new annotation element for an abstract method, although its default keeps every use valid. */
    private static boolean hasAnnotationDefault(JApiBehavior behavior) {
        return behavior instanceof JApiMethod method && method.getOldMethod().isEmpty() && method.getNewMethod()
                .map(added -> added.getMethodInfo().getAttribute(AnnotationDefaultAttribute.tag)).isPresent();
    }

    private static void add(SortedSet<String> breaks, String name, JApiCompatibility element) {
        element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .forEach(change -> breaks.add(name + ": " + change.getType()));
    }

    private static List<String> classPath(List<Path> classes) {
        return Stream.concat(classes.stream(), Build.current().libraries().stream()).map(Path::toString).toList();
    }

    private static List<JApiCmpArchive> archives(List<Path> classes) throws IOException {
        List<JApiCmpArchive> archives = new ArrayList<>();
        for (Path entry : classes) {
            byte[] jar = Files.isDirectory(entry) ? jar(entry) : Files.readAllBytes(entry);
            archives.add(new JApiCmpArchive(jar, "0", entry.toString()));
        }
        return archives;
    }

    private static byte[] jar(Path directory) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream jar = new ZipOutputStream(bytes); Stream<Path> files = Files.walk(directory)) {
            jar.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                jar.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                Files.copy(file, jar);
            }
        }
        return bytes.toByteArray();
    }
}
