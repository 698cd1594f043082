package dev.highlander.controlplane.node.runtime.process;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.HashSet;
import java.util.Set;

/** Asks the kernel for the sessions of processes, which costs a fraction of reading their {@code stat} files. */
final class Sessions {
    @SuppressWarnings("restricted") // the launcher allows native access
    private static final MethodHandle GETSID = Linker.nativeLinker().downcallHandle(
            Linker.nativeLinker().defaultLookup().findOrThrow("getsid"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT), Linker.Option.critical(false));

    private Sessions() {}

    /** True if no process is in one of these sessions. False if one is, even a zombie, and in any doubt. */
    static boolean areEmpty(Set<Long> ids) throws IOException {
        Set<Long> inhabited = new HashSet<>();
        boolean complete = ProcStat.visitAll(pid -> {
            long session = of(pid);
            if (ids.contains(session)) {
                inhabited.add(session);
            }
            return session >= 0;
        });
        return complete && inhabited.isEmpty();
    }

    /** Returns -1 if the process is gone. */
    private static long of(long pid) {
        try {
            return (int) GETSID.invokeExact((int) pid);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("unexpected exception from a native call", e);
        }
    }
}
