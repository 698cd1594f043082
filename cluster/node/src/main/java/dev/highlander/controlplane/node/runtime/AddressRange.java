package dev.highlander.controlplane.node.runtime;

import java.util.Objects;
import java.util.OptionalInt;

/**
 * IPv4 addresses that begin alike, written as in RFC 4632: {@code 10.96.0.0/16}.
 *
 * @param base the first address as a number
 * @param bits how many leading bits all addresses share: 8 to 28
 */
public record AddressRange(int base, int bits) {
    private static final int WIDEST = 8;
    private static final int NARROWEST = 28;

    /** Checks the parts. */
    public AddressRange {
        if (bits < WIDEST || bits > NARROWEST || (base & ((1 << (Integer.SIZE - bits)) - 1)) != 0) {
            throw new IllegalArgumentException("'" + text(base) + "/" + bits
                    + "': expected the first address of a range of 8 to 28 bits, such as 10.96.0.0/16");
        }
    }

    /**
     * Reads a range.
     *
     * @throws IllegalArgumentException if it is none, saying what was expected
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
     * One of the addresses.
     *
     * @param index from 0 to below {@link #size}
     */
    public String address(int index) {
        return text(base + Objects.checkIndex(index, size()));
    }

    /** Whether an address is one of them; anything but an IPv4 address is not. */
    public boolean contains(String address) {
        OptionalInt number = number(address);
        return number.isPresent() && (number.getAsInt() ^ base) >>> (Integer.SIZE - bits) == 0;
    }

    /** Whether an address is in both. */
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
