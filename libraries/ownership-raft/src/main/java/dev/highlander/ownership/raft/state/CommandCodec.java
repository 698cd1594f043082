package dev.highlander.ownership.raft.state;

import dev.highlander.ownership.LeaseRequest;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The binary format of commands, in the log and in requests to the leader. The first byte is the format version. A node
 * that encounters an unsupported version stops, so that replicas never diverge.
 *
 * <p>A release that adds or changes a command introduces a new version, and writes it only after the group has adopted
 * it ({@link Command.Adopt}). It still reads all earlier versions.
 */
public final class CommandCodec {
    /** The version that every release supports. */
    public static final int OLDEST = 1;
    /** The highest version that this release supports. */
    public static final int VERSION = 2;
    /** The version from which a log entry may hold several commands. */
    public static final int BATCHES = 2;
    /** The highest version that fits in the first byte. */
    static final int LAST = 255;

    private static final int STAMP_LENGTH = 2 * Long.BYTES;

    private static final int LEASES = 1;
    private static final int PUT = 2;
    private static final int REMOVE = 3;
    private static final int ANNOUNCE = 4;
    private static final int ADOPT = 5;
    private static final int BATCH = 6;

    private static final int ACQUIRE = 1;
    private static final int RENEW = 2;
    private static final int RELEASE = 3;
    private static final int READ = 4;
    private static final int ADVANCE = 5;

    private CommandCodec() {}

    /** A decoded log entry with one command and the leader's timestamps. */
    public record Logged(long nanos, long wallMillis, Command command) {
        /** Combines the timestamps with the entry's term and index. */
        public Stamp stamp(long term, long index) {
            return new Stamp(term, index, nanos, wallMillis);
        }
    }

    /** A decoded log entry with one or more commands, which share the leader's timestamps. */
    public record Entry(long nanos, long wallMillis, List<Command> commands) {
        public Entry {
            commands = List.copyOf(commands);
        }
    }

    /** Encodes the commands of one entry. More than one command requires version {@value #BATCHES}. */
    public static byte[] encodeAll(List<Command> commands, int version) {
        if (commands.size() == 1) {
            return encode(commands.getFirst(), version);
        }
        return Wire.bytes(out -> {
            out.writeByte(version);
            out.writeByte(BATCH);
            Wire.list(out, commands, (to, command) -> to.write(encode(command, version)));
        });
    }

    /** Like {@link #decode(byte[], int)}, but also accepts a batch. */
    public static List<Command> decodeAll(byte[] bytes, int reads) {
        return Wire.read("command", bytes, in -> commands(in, reads));
    }

    /** Like {@link #logged(byte[], int)}, but also accepts a batch. */
    public static Entry entry(byte[] bytes, int reads) {
        return Wire.read("log entry", bytes, in -> new Entry(in.readLong(), in.readLong(), commands(in, reads)));
    }

    /** Encodes a command in the oldest version, which every node supports. */
    public static byte[] encode(Command command) {
        return encode(command, OLDEST);
    }

    /** Encodes a command in a version that the group has adopted. */
    public static byte[] encode(Command command, int version) {
        return Wire.bytes(out -> {
            out.writeByte(version);
            switch (command) {
                case Command.Leases(var steps) -> {
                    out.writeByte(LEASES);
                    Wire.list(out, steps, CommandCodec::step);
                }
                case Command.Put(String key, String value, Command.Condition condition) -> {
                    out.writeByte(PUT);
                    Wire.text(out, key);
                    Wire.text(out, value);
                    out.writeLong(condition.revision());
                }
                case Command.Remove(String key, Command.Condition condition) -> {
                    out.writeByte(REMOVE);
                    Wire.text(out, key);
                    out.writeLong(condition.revision());
                }
                case Command.Announce(String member, int reads) -> {
                    out.writeByte(ANNOUNCE);
                    Wire.text(out, member);
                    out.writeByte(reads);
                }
                case Command.Adopt(int adopted, Set<String> members) -> {
                    out.writeByte(ADOPT);
                    out.writeByte(adopted);
                    // Sorted, so that the encoding is deterministic.
                    Wire.list(out, new TreeSet<>(members), Wire::text);
                }
            }
        });
    }

    /**
     * Decodes a command.
     *
     * @throws NewerVersionException if this release does not support its version
     * @throws IllegalArgumentException if it is corrupt
     */
    public static Command decode(byte[] bytes) {
        return decode(bytes, VERSION);
    }

    /** Decodes a command whose version is at most {@code reads}. */
    public static Command decode(byte[] bytes, int reads) {
        return Wire.read("command", bytes, in -> command(in, reads));
    }

    /** Returns the version in which a command was written. */
    public static int version(byte[] command) {
        return command.length == 0 ? OLDEST : Byte.toUnsignedInt(command[0]);
    }

    /** Encodes a log entry: the leader's timestamps, followed by the command's bytes. */
    public static byte[] logged(long nanos, long wallMillis, byte[] command) {
        return Wire.bytes(out -> {
            out.writeLong(nanos);
            out.writeLong(wallMillis);
            out.write(command);
        });
    }

    /**
     * Decodes a log entry.
     *
     * @throws NewerVersionException if this release does not support its version
     * @throws IllegalArgumentException if it is corrupt
     */
    public static Logged logged(byte[] bytes) {
        return logged(bytes, VERSION);
    }

    /** Decodes a log entry whose version is at most {@code reads}. */
    public static Logged logged(byte[] bytes, int reads) {
        if (bytes.length <= STAMP_LENGTH) {
            throw new IllegalArgumentException("log entry: " + bytes.length + " bytes, expected more");
        }
        return Wire.read("log entry", bytes, in -> new Logged(in.readLong(), in.readLong(), command(in, reads)));
    }

    private static List<Command> commands(DataInputStream in, int reads) throws IOException {
        int version = Wire.version("command", in, reads);
        int kind = in.readUnsignedByte();
        return kind == BATCH && version >= BATCHES
                ? Wire.list(in, each -> command(each, version))
                : List.of(command(kind, in));
    }

    private static Command command(DataInputStream in, int reads) throws IOException {
        Wire.version("command", in, reads);
        return command(in.readUnsignedByte(), in);
    }

    private static Command command(int kind, DataInputStream in) throws IOException {
        return switch (kind) {
            case LEASES -> new Command.Leases(Wire.list(in, CommandCodec::step));
            case PUT -> new Command.Put(Wire.text(in), Wire.text(in), new Command.Condition(in.readLong()));
            case REMOVE -> new Command.Remove(Wire.text(in), new Command.Condition(in.readLong()));
            case ANNOUNCE -> new Command.Announce(Wire.text(in), in.readUnsignedByte());
            case ADOPT -> new Command.Adopt(in.readUnsignedByte(), Set.copyOf(Wire.list(in, Wire::text)));
            default -> throw Wire.unknown("command", kind);
        };
    }

    private static void step(DataOutputStream out, LeaseRequest step) throws IOException {
        out.writeByte(switch (step) {
            case LeaseRequest.Acquire ignored -> ACQUIRE;
            case LeaseRequest.Renew ignored -> RENEW;
            case LeaseRequest.Release ignored -> RELEASE;
            case LeaseRequest.Read ignored -> READ;
            case LeaseRequest.Advance ignored -> ADVANCE;
        });
        Wire.text(out, step.lease().value());
        switch (step) {
            case LeaseRequest.Acquire acquire -> {
                Wire.holder(out, acquire.holder());
                out.writeLong(acquire.ttl().toNanos());
            }
            case LeaseRequest.Renew renew -> {
                Wire.holder(out, renew.holder());
                out.writeLong(renew.epoch().value());
                out.writeLong(renew.ttl().toNanos());
            }
            case LeaseRequest.Release release -> {
                Wire.holder(out, release.holder());
                out.writeLong(release.epoch().value());
                Wire.text(out, release.successor());
                out.writeLong(release.successorGracePeriod().toNanos());
            }
            case LeaseRequest.Read ignored -> {
            }
            case LeaseRequest.Advance advance -> out.writeLong(advance.atLeast().value());
        }
    }

    private static LeaseRequest step(DataInputStream in) throws IOException {
        int kind = in.readUnsignedByte();
        var lease = Wire.lease(in);
        return switch (kind) {
            case ACQUIRE -> new LeaseRequest.Acquire(lease, Wire.holder(in), Wire.duration(in));
            case RENEW -> new LeaseRequest.Renew(lease, Wire.holder(in), Wire.epoch(in), Wire.duration(in));
            case RELEASE -> new LeaseRequest.Release(lease, Wire.holder(in), Wire.epoch(in), Wire.optionalText(in),
                    Wire.duration(in));
            case READ -> new LeaseRequest.Read(lease);
            case ADVANCE -> new LeaseRequest.Advance(lease, Wire.epoch(in));
            default -> throw Wire.unknown("lease request", kind);
        };
    }
}
