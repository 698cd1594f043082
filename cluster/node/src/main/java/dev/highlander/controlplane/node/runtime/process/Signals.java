package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.HostSignal;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends signals. */
final class Signals {
    private static final Logger log = LoggerFactory.getLogger(Signals.class);

    private Signals() {}

    /** Sends a stop signal, unless the process has exited or its PID has been reused. */
    static void send(long pid, long start, HostSignal signal) {
        if (!deliver(pid, start, signal) && ProcStat.alive(pid, start)) {
            log.warn("cannot send SIG{} to process {}, which belongs to another user", signal, pid);
        }
    }

    /** Returns false if the process has exited, or belongs to a user whom this one may not signal. */
    static boolean deliver(long pid, long start, HostSignal signal) {
        if (signal == HostSignal.TERM) {
            return ProcessHandle.of(pid).filter(_ -> ProcStat.alive(pid, start)).map(ProcessHandle::destroy)
                    .orElse(false);
        }
        MethodHandle kill = Libc.KILL; // before the check, because the first use takes a while
        try {
            return ProcStat.alive(pid, start) && (int) kill.invokeExact((int) pid, signal.number()) == 0;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("unexpected exception from a native call", e);
        }
    }

    /** Linked at the first use, because Java itself can send only SIGTERM and SIGKILL. */
    private static final class Libc {
        @SuppressWarnings("restricted") // the launcher allows native access
        static final MethodHandle KILL = Linker.nativeLinker().downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    }
}
