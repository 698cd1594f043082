package dev.highlander.controlplane.node.fleet;

import java.util.BitSet;

/** Allocates simulated pod IPs from {@code 10.128.0.1} to {@code 10.255.255.254}. Thread-safe. */
final class AddressPool {
    private static final String NETWORK = "10.";
    private static final int FIRST = 128 << 16;
    private static final int SIZE = 1 << 23;

    /** Guarded by this. */
    private final BitSet taken = new BitSet();
    private int next = 1;

    /** Allocates the next free address round-robin, which avoids reusing one that was just released. */
    synchronized String take() {
        int free = taken.nextClearBit(next);
        if (free >= SIZE - 1) {
            free = taken.nextClearBit(1);
        }
        if (free >= SIZE - 1) {
            throw new IllegalStateException("all " + SIZE + " addresses of simulated pods are taken");
        }
        taken.set(free);
        next = free + 1;
        return NETWORK + ((FIRST + free) >> 16) + "." + ((free >> 8) & 255) + "." + (free & 255);
    }

    /** Reserves a pod's existing address. Ignores addresses outside the pool. */
    synchronized void keep(String address) {
        int number = number(address);
        if (number > 0) {
            taken.set(number);
        }
    }

    /** Releases an address. Ignores addresses outside the pool. */
    synchronized void release(String address) {
        int number = number(address);
        if (number > 0) {
            taken.clear(number);
        }
    }

    private static int number(String address) {
        String[] parts = address.split("\\.", -1);
        if (!address.startsWith(NETWORK) || parts.length != 4) {
            return -1;
        }
        try {
            int number = ((Integer.parseInt(parts[1]) << 16) | (Integer.parseInt(parts[2]) << 8)
                    | Integer.parseInt(parts[3])) - FIRST;
            return number < SIZE ? number : -1;
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}
