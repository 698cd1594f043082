package dev.highlander.host;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The signals that a host program can be sent, with their numbers on Linux for x86 and ARM. */
public enum HostSignal {
    HUP(1), INT(2), QUIT(3), ABRT(6), KILL(9), USR1(10), USR2(12), ALRM(14), TERM(15), CONT(18), TTIN(21), TTOU(22),
    WINCH(28), PWR(30);

    private final int number;

    HostSignal(int number) {
        this.number = number;
    }

    /** Accepts a name in any case, with or without {@code SIG}. */
    public static Optional<HostSignal> parse(String text) {
        String name = text.toUpperCase(Locale.ROOT);
        for (HostSignal signal : values()) {
            if (name.equals(signal.name()) || name.equals("SIG" + signal.name())) {
                return Optional.of(signal);
            }
        }
        return Optional.empty();
    }

    /** The error for a text that {@link #parse} rejects. */
    public static String unknown(String text) {
        return "the signal is `" + text + "`; expected one of "
                + Stream.of(values()).map(HostSignal::name).collect(Collectors.joining(", "));
    }

    public int number() {
        return number;
    }

    /** Whether it can be a {@code stopSignal}. The signals of job control cannot. */
    public boolean canStop() {
        return this != CONT && this != TTIN && this != TTOU;
    }
}
