package dev.highlander.guard.internal.lock;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Makes every orphan among this process's descendants its child ({@code man 2 PR_SET_CHILD_SUBREAPER}). */
final class Subreaper {
    private static final long PR_SET_CHILD_SUBREAPER = 36;

    private Subreaper() {}

    @SuppressWarnings("restricted")
    static void adoptOrphans() throws IOException {
        // On 64-bit Linux, a variadic function takes its integers as any other function does.
        Linker linker = Linker.nativeLinker();
        MethodHandle prctl = linker.downcallHandle(linker.defaultLookup().findOrThrow("prctl"),
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
        int result;
        try {
            result = (int) prctl.invokeExact(PR_SET_CHILD_SUBREAPER, 1L, 0L);
        } catch (Throwable e) {
            throw new IOException("cannot call prctl", e);
        }
        if (result != 0) {
            throw new IOException("prctl failed");
        }
    }
}
