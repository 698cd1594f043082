package dev.highlander.guard.server;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** The gate's clock, which goes on while the machine is suspended. Java has no such clock, and containers fake {@code /proc/uptime}. */
final class BootClock {
    private static final int CLOCK_BOOTTIME = 7;
    @SuppressWarnings("restricted") // the launcher allows native access
    private static final MethodHandle CLOCK_GETTIME = Linker.nativeLinker().downcallHandle(
            Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));

    private BootClock() {}

    /** In hundredths of a second. */
    static long centis() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
            if ((int) CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, time) != 0) {
                throw new IllegalStateException("this system has no CLOCK_BOOTTIME");
            }
            return time.getAtIndex(ValueLayout.JAVA_LONG, 0) * 100
                    + time.getAtIndex(ValueLayout.JAVA_LONG, 1) / 10_000_000;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("unexpected exception from a native call", e);
        }
    }
}
