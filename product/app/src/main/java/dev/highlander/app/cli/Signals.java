package dev.highlander.app.cli;

import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs signal handlers by reflection. Every JDK has the API, but javac's warning about it cannot be suppressed. */
public final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private Signals() {}

    /**
     * Replaces the handler of a signal. Does nothing if the platform lacks the signal.
     *
     * @param name the name without SIG, such as {@code HUP}
     * @param action runs on one of the JVM's threads
     */
    // A proxy equals itself alone.
    @SuppressWarnings("ReferenceEquality")
    public static void on(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object handles = Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[]{handler},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "handle" -> {
                            action.run();
                            yield null;
                        }
                        case "equals" -> proxy == arguments[0];
                        case "hashCode" -> System.identityHashCode(proxy);
                        default -> "on " + name;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), handles);
        } catch (ReflectiveOperationException e) {
            LOG.debug("event=no-signal name={}", name, e);
        }
    }
}
