package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.HostSignal;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends signals, and keeps programs from inheriting ignored ones. */
final class Signals {
    private static final Logger log = LoggerFactory.getLogger(Signals.class);
    /** The last hexadecimal digit of the mask, which has the bits of SIGHUP, SIGINT, SIGQUIT and SIGILL. */
    private static final Pattern IGNORED = Pattern.compile("(?m)^SigIgn:\\s+[0-9a-f]*([0-9a-f])$");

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

    /**
     * A shell's {@code &} starts a process with SIGINT and SIGQUIT ignored, and {@code nohup} with SIGHUP ignored. Its descendants inherit
     * that, and a script cannot even trap such a signal.
     *
     * @param status the text of this process's {@code /proc/self/status}
     * @return the prefix of a command that restores the default actions; empty if none is needed or possible
     */
    static List<String> restoringPrefix(String status, String env) throws InterruptedException {
        Matcher ignored = IGNORED.matcher(status);
        if (!ignored.find() || ignored.group(1).equals("0")) {
            return List.of();
        }
        String option = "--default-signal=HUP,INT,QUIT";
        if (Machine.run(List.of(env, option, "true")).exitCode() != 0) {
            log.warn(
                    "host programs inherit an ignored SIGHUP, SIGINT or SIGQUIT; install GNU coreutils, or start without `&` and `nohup`");
            return List.of();
        }
        return List.of(env, option);
    }

    /** Linked at the first use, because Java itself can send only SIGTERM and SIGKILL. */
    private static final class Libc {
        @SuppressWarnings("restricted") // the launcher allows native access
        static final MethodHandle KILL = Linker.nativeLinker().downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    }
}
