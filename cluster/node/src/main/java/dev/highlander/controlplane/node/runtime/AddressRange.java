package dev.highlander.controlplane.node.runtime;

import java.util.Objects;
import java.util.OptionalInt;

/**
 * An IPv4 CIDR block (RFC 4632), such as {@code 10.96.0.0/16}.
 *
 * @param base the network address
 * @param bits the prefix length, 8 to 28
 */
public record AddressRange(int base, int bits) {
    private static final int WIDEST = 8;
    private static final int NARROWEST = 28;

    public AddressRange {
        if (bits < WIDEST || bits > NARROWEST || (base & ((1 << (Integer.SIZE - bits)) - 1)) != 0) {
            throw new IllegalArgumentException("'" + text(base) + "/" + bits
                    + "': expected the first address of a range of 8 to 28 bits, such as 10.96.0.0/16");
        }
    }

    /**
     * Parses CIDR notation.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        OptionalInt base = number(slash < 0 ? "" : text.substring(0, slash));
        String bits = text.substring(slash + 1);
        if (base.isEmpty() || !bits.matches("[0-9]{1,2}")) {
            throw new IllegalArgumentException("'" + text + "': expected a range of addresses, such as 10.96.0.0/16");
        }
        return new AddressRange(base.getAsInt(), Integer.parseInt(bits));
    }

    /** How many addresses there are. */
    public int size() {
        return 1 << (Integer.SIZE - bits);
    }

    /**
     * Returns the address at an index.
     *
     * @param index from 0 to below {@link #size}
     */
    public String address(int index) {
        return text(base + Objects.checkIndex(index, size()));
    }

    /** Whether the range contains the address. False for anything but an IPv4 address. */
    public boolean contains(String address) {
        OptionalInt number = number(address);
        return number.isPresent() && (number.getAsInt() ^ base) >>> (Integer.SIZE - bits) == 0;
    }

    /** Whether the ranges share an address. */
    public boolean overlaps(AddressRange other) {
        return contains(other.address(0)) || other.contains(address(0));
    }

    @Override
    public String toString() {
        return text(base) + "/" + bits;
    }

    private static OptionalInt number(String address) {
        if (!address.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}")) {
            return OptionalInt.empty();
        }
        int number = 0;
        for (String part : address.split("\\.", -1)) {
            if (Integer.parseInt(part) > 255) {
                return OptionalInt.empty();
            }
            number = number << 8 | Integer.parseInt(part);
        }
        return OptionalInt.of(number);
    }

    private static String text(int address) {
        return (address >>> 24) + "." + (address >>> 16 & 255) + "." + (address >>> 8 & 255) + "." + (address & 255);
    }
}
