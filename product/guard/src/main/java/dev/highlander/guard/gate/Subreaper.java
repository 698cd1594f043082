package dev.highlander.guard.gate;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a command as a child subreaper ({@code man 2 PR_SET_CHILD_SUBREAPER}): every orphan among its descendants becomes its child, so that none can hide
 * from it. That needs no privilege, and the attribute survives {@code execve}, by which this JVM becomes the command.
 *
 * @deprecated the gate makes itself a subreaper
 */
@Deprecated
public final class Subreaper {
    private static final long PR_SET_CHILD_SUBREAPER = 36;
    private static final long SIG_SETMASK = 2;
    private static final int SIGSET_BYTES = 128;

    private Subreaper() {}

    /** Becomes the command in the arguments, whose first is an absolute path. */
    public static void main(String[] arguments) throws IOException {
        adoptOrphans();
        // The raw bytes, which a JVM would decode by its locale.
        byte[] line = Files.readAllBytes(Path.of("/proc/self/cmdline"));
        Arena arena = Arena.global();
        MemorySegment text = arena.allocate(line.length).copyFrom(MemorySegment.ofArray(line));
        List<Integer> starts = new ArrayList<>();
        for (int i = 0; i < line.length; i++) {
            if (i == 0 || line[i - 1] == 0) {
                starts.add(i);
            }
        }
        MemorySegment argv = arena.allocate(ADDRESS, arguments.length + 1L);
        for (int i = 0; i < arguments.length; i++) {
            argv.setAtIndex(ADDRESS, i, text.asSlice(starts.get(starts.size() - arguments.length + i)));
        }
        call("sigprocmask", SIG_SETMASK, arena.allocate(SIGSET_BYTES).address(), 0);
        call("execv", argv.getAtIndex(ADDRESS, 0).address(), argv.address(), 0);
    }

    /** Makes this process a subreaper. */
    public static void adoptOrphans() throws IOException {
        call("prctl", PR_SET_CHILD_SUBREAPER, 1, 0);
    }

    /** On 64-bit Linux, integers and pointers are passed alike, also to a variadic function. */
    @SuppressWarnings("restricted")
    private static void call(String function, long first, long second, long third) throws IOException {
        Linker linker = Linker.nativeLinker();
        MethodHandle handle = linker.downcallHandle(linker.defaultLookup().findOrThrow(function),
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
        int result;
        try {
            result = (int) handle.invokeExact(first, second, third);
        } catch (Throwable e) {
            throw new IOException("cannot call " + function, e);
        }
        if (result != 0) {
            throw new IOException(function + " failed");
        }
    }
}
