package dev.highlander.image;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Java runtime with only those modules that a controller needs. */
record JavaRuntime(Platform platform, Path home) {
    /**
     * The modules that Highlander and its libraries use. {@code java.desktop} is left out: it is a third of a JDK, and
     * Jackson needs it only for annotations that we do not use.
     */
    static final List<String> MODULES = List.of("java.base", "java.instrument", "java.logging",
            "java.management", "java.naming", "java.net.http", "java.security.jgss", "java.security.sasl", "java.sql",
            "java.xml", "jdk.crypto.ec", "jdk.httpserver", "jdk.jfr", "jdk.management", "jdk.naming.dns", "jdk.net",
            "jdk.unsupported",
            "jdk.zipfs");
    /** The security providers of modules that are left out. */
    private static final List<String> ABSENT_PROVIDERS = List.of("XMLDSig", "SunPCSC", "JdkSASL", "SunPKCS11");
    private static final Pattern PROVIDER = Pattern.compile("security\\.provider\\.[0-9]+=(.*)");

    /**
     * Runs {@code jlink}, unless the runtime exists.
     *
     * @param folder where runtimes are kept, one for each platform and version
     */
    static JavaRuntime link(Platform platform, Path folder) throws IOException, InterruptedException {
        Path home = folder.resolve(
                platform.runtimeName() + "-" + Integer.toHexString(Objects.hash(MODULES, ABSENT_PROVIDERS)) + "-cds");
        if (!Files.exists(home.resolve("release"))) {
            Path unfinished = Files.createDirectories(folder).resolve(home.getFileName() + ".part");
            FileTree.delete(unfinished);
            List<String> jlink = new ArrayList<>(List.of(HostPlatform.tool("jlink"), "--add-modules",
                    String.join(",", MODULES), "--output", unfinished.toString(), "--no-header-files", "--no-man-pages",
                    "--strip-java-debug-attributes", "--compress", "zip-0"));
            jlink.addAll(platform.linkOptions());
            Commands.run(jlink);
            Path security = unfinished.resolve("conf/security/java.security");
            Files.write(security, withoutAbsentProviders(Files.readAllLines(security)));
            new JavaRuntime(platform, unfinished).archiveClasses();
            FileTree.delete(home);
            Files.move(unfinished, home);
        }
        return new JavaRuntime(platform, home);
    }

    /**
     * Java searches the class path for a listed provider that it lacks, and creates every provider that it finds there, which takes most of a second for
     * Bouncy Castle. The others are numbered again, because the list ends at a gap.
     */
    static List<String> withoutAbsentProviders(List<String> securityProperties) {
        List<String> lines = new ArrayList<>();
        int number = 1;
        for (String line : securityProperties) {
            Matcher provider = PROVIDER.matcher(line);
            if (!provider.matches()) {
                lines.add(line);
            } else if (!ABSENT_PROVIDERS.contains(provider.group(1))) {
                lines.add("security.provider." + number++ + "=" + provider.group(1));
            }
        }
        return lines;
    }

    /** The command that runs it on this machine. */
    List<String> command(String... arguments) {
        return Stream.concat(platform.command(home.resolve("bin/java")).stream(), Stream.of(arguments)).toList();
    }

    /**
     * Gives a runtime a default CDS archive with the JDK's classes for HTTPS, by which an agent that uses a shared store takes a fifth less memory and a quarter less time to
     * start. A controller has other object headers, and ignores it.
     */
    private void archiveClasses() throws IOException, InterruptedException {
        Path work = Files.createDirectories(home.resolve("training"));
        String keys = HttpsTraining.createKeys(work).toString();
        Path classes = work.resolve("classes");
        Commands.run(command("-XX:TieredStopAtLevel=1", "-XX:DumpLoadedClassList=" + classes, "-cp",
                System.getProperty("java.class.path"), HttpsTraining.class.getName(), keys));
        Files.write(classes,
                Files.readAllLines(classes).stream().filter(line -> !line.contains("highlander")).toList());
        Commands.run(command("-Xshare:dump", "-XX:+UseSerialGC", "-Xmx128m", "-XX:SharedClassListFile=" + classes));
        FileTree.delete(work);
    }
}
