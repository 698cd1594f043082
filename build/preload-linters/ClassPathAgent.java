import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.util.jar.JarFile;

/** Extends the class path of a JVM whose start script has no setting for it, such as Maven's. */
public final class ClassPathAgent {
    private ClassPathAgent() {}

    /** Appends the jars of {@code classPath}. */
    public static void premain(String classPath, Instrumentation instrumentation) throws IOException {
        for (String path : classPath.split(File.pathSeparator, -1)) {
            try (JarFile jar = new JarFile(path)) {
                instrumentation.appendToSystemClassLoaderSearch(jar);
            }
        }
    }
}
