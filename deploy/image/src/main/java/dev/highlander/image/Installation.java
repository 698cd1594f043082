package dev.highlander.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The folder that the archive and the Debian package contain: product, embedded cluster, and a Java runtime. */
final class Installation {
    private static final Pattern LICENCE_IN_JAR = Pattern
            .compile("(?i)(META-INF/)?(licen[sc]es?/)?[^/]*(licen[sc]e|notice|copying)[^/]*(?<!\\.class)");
    /** Build output that running the examples leaves in their folder. */
    private static final Pattern BUILD_OUTPUT = Pattern.compile("(^|/)(target|__pycache__)/");

    private final Path home;

    private Installation(Path home) {
        this.home = home;
    }

    /** Assembles it in a folder that does not exist yet. */
    static Installation assemble(Checkout checkout, JavaRuntime java, Path jars, Sbom sbom, Path home)
            throws IOException, InterruptedException {
        Installation installation = new Installation(home);
        installation.copyAll(checkout.home().resolve("deploy/archive"), "");
        installation.copyAll(jars, "lib");
        installation.makePicocliCacheable(jars, sbom);
        copy(java.platform().gate(), home.resolve("lib/highlander-gate"));
        installation.copyAll(java.home(), "runtime");
        PublicCas.keepOnly(home.resolve("runtime/lib/security/cacerts"), PublicCas.MOZILLA, PublicCas.TRUST_SOURCES);
        installation.copyAll(checkout.home().resolve("examples"), "examples");
        installation.copyAll(checkout.home().resolve("deploy/inject/helm"), "helm-plugin");
        for (String file : List.of("LICENSE", "NOTICE")) {
            copy(checkout.home().resolve(file), home.resolve(file));
        }
        installation.addLicences(jars, sbom);
        installation.addCompletions(jars);
        return installation;
    }

    Path home() {
        return home;
    }

    /** Records the release's image, for the installation's commands to use. */
    void addRelease(ReleaseImage release) throws IOException {
        Files.writeString(home.resolve("lib/release"), release.javaOptions());
    }

    /** Trains the start-up caches with the installation's own launcher, so that both use the same JVM options. */
    void addStartupCache(Path work, Consumer<String> warnings) throws IOException, InterruptedException {
        train("highlander.aot", work, warnings, "up", "--ephemeral", "--train", "--port", "0", "--api-port", "0");
        train("client.aot", work, warnings, "--train-client");
        train("lock.aot", work, warnings, "lock", "training", "--train", "--timeout", "1m", "--", "true");
    }

    void addAgentCache(Checkout checkout, JavaRuntime java) throws IOException, InterruptedException {
        try {
            copy(AgentCache.make(checkout, java, home.resolve("lib")), home.resolve("lib/guard.aot"));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot train the guard's agent: " + e.getMessage(), e);
        }
    }

    private void train(String name, Path work, Consumer<String> warnings, String... arguments)
            throws IOException, InterruptedException {
        // Relative, because the launcher splits its options at spaces.
        Path cache = work.resolve(name);
        Path log = work.resolve("training.log");
        int code = launcher("-XX:AOTCacheOutput=" + name, arguments).directory(work.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile()).start().waitFor();
        StartupCache.check(cache, code, log, warnings);
        Files.move(cache, home.resolve("lib").resolve(name));
    }

    private ProcessBuilder launcher(String javaOptions, String... arguments) {
        ProcessBuilder builder = StartupCache.isolated(
                Stream.concat(Stream.of(home.resolve("bin/highlander").toString()), Stream.of(arguments)).toList());
        builder.environment().put("HIGHLANDER_JAVA_OPTS", javaOptions);
        return builder;
    }

    /** Every command loads picocli, whose class files are too old for the start-up cache. */
    private void makePicocliCacheable(Path jars, Sbom sbom) throws IOException, InterruptedException {
        for (Path jar : Folders.files(home.resolve("lib"))) {
            if (jar.getFileName().toString().startsWith("picocli-")) {
                runTool(jars, ProcessBuilder.Redirect.INHERIT, "dev.highlander.server.CacheableLibraries",
                        jar.toString());
                sbom.recordChange(jar, "Its class files have stack maps and the version of Java 7.");
            }
        }
    }

    private void addCompletions(Path jars) throws IOException, InterruptedException {
        Path file = Files.createDirectories(home.resolve("completions")).resolve("highlander.bash");
        runTool(jars, ProcessBuilder.Redirect.to(file.toFile()), StartupCache.MAIN, "completion");
    }

    /** On this machine's JDK, because the installation's may be for another platform. */
    private static void runTool(Path jars, ProcessBuilder.Redirect output, String mainClass, String argument)
            throws IOException, InterruptedException {
        int code = StartupCache.isolated(List.of(HostPlatform.tool("java"), "-XX:TieredStopAtLevel=1", "-cp",
                StartupCache.classPath(jars, jars), mainClass, argument)).redirectOutput(output)
                .redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor();
        if (code != 0) {
            throw new IOException(mainClass + " " + argument + " failed with exit code " + code);
        }
    }

    private void addLicences(Path jars, Sbom sbom) throws IOException {
        Path folder = Files.createDirectories(home.resolve("licenses"));
        Files.writeString(folder.resolve("THIRD-PARTY.txt"), """
                Third-party software in this installation. The class files of picocli were converted to a newer format,
                and everything else is unmodified. The folders beside this file have the licence and notice files that
                the jars contain; those of the Java runtime are in ../runtime/legal.

                """ + String.join("\n", sbom.thirdParties()) + "\n");
        for (Path jar : Folders.files(jars)) {
            Path own = folder.resolve(jar.getFileName().toString().replaceFirst("\\.jar$", ""));
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : zip.stream().filter(each -> LICENCE_IN_JAR.matcher(each.getName()).matches())
                        .toList()) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        Files.copy(in, Files.createDirectories(own).resolve(Path.of(entry.getName()).getFileName()),
                                StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        }
    }

    private void copyAll(Path folder, String name) throws IOException {
        for (Path file : Folders.files(folder)) {
            Path relative = folder.relativize(file);
            if (!BUILD_OUTPUT.matcher(relative.toString()).find()) {
                copy(file, home.resolve(name).resolve(relative));
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolve("..").normalize());
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
    }
}
