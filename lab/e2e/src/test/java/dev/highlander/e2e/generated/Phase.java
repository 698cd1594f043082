package dev.highlander.e2e.generated;

/** The controllers serve all namespaces, so cases that need different things of them cannot run together. A campaign has these phases, in this order. */
enum Phase {
    /** Before the chart is installed. */
    NO_CONTROLLERS(3, 25),
    /** The cases that use the controllers and leave them alone. */
    SHARED_CONTROLLERS(3, 50),
    /** The cases that restart or uninstall the controllers. */
    DISTURBED_CONTROLLERS(1, 25);

    final int casesAtOnce;
    final int percentOfTime;

    Phase(int casesAtOnce, int percentOfTime) {
        this.casesAtOnce = casesAtOnce;
        this.percentOfTime = percentOfTime;
    }
}
