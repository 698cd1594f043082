package dev.highlander.bench.internal;

import dev.highlander.bench.api.Machine;

/** Formats the first line of a benchmark's table, which describes the machine. */
public final class ReportHeader {
    private static final double GIBI = 1 << 30;

    private ReportHeader() {}

    /** Returns the line, without a line break. */
    public static String of(Machine machine) {
        return "%d processors%s, %.0f GiB, %s, %s, load %.1f before the run".formatted(machine.processors(),
                machine.model().isEmpty() ? "" : " (" + machine.model() + ")", machine.memory() / GIBI,
                machine.system(), machine.java(), machine.load());
    }
}
