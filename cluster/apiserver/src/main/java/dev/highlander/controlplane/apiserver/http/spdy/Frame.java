package dev.highlander.controlplane.apiserver.http.spdy;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A SPDY frame: an eight-byte header and a payload (SPDY/3.1 draft, section 2.2).
 *
 * @param type the control frame type, or {@link #DATA}
 * @param stream a data frame's stream id; 0 for control frames, which carry it in their payload
 * @param flags the flags, of which only {@link #FIN} is used
 * @param payload the payload
 */
// Frames are read and sent, never compared.
@SuppressWarnings("ArrayRecordComponent")
record Frame(int type, int stream, int flags, byte[] payload) {
    static final int DATA = 0;
    static final int SYN_STREAM = 1;
    static final int SYN_REPLY = 2;
    static final int RST_STREAM = 3;
    static final int PING = 6;
    static final int GOAWAY = 7;
    /** The flag that half-closes the sender's side of the stream. */
    static final int FIN = 1;

    /** The maximum payload size. Real clients send at most 32 KiB. */
    static final int LONGEST = 1 << 20;

    private static final int HEAD = 8;
    private static final int CONTROL = 0x8000;
    private static final int VERSION = 3;
    private static final int NUMBER = 0x7fffffff;

    static Frame control(int type, int flags, byte[] payload) {
        return new Frame(type, 0, flags, payload);
    }

    /** Creates a control frame whose payload is a sequence of 32-bit integers. */
    static Frame control(int type, int... numbers) {
        ByteBuffer payload = ByteBuffer.allocate(4 * numbers.length);
        for (int number : numbers) {
            payload.putInt(number);
        }
        return new Frame(type, 0, 0, payload.array());
    }

    /** The payload's first integer, which is usually a stream id. */
    int number() {
        return payload.length < 4 ? 0 : ByteBuffer.wrap(payload).getInt() & NUMBER;
    }

    boolean last() {
        return (flags & FIN) != 0;
    }

    /** Reads the next frame; null at the end. */
    static @Nullable Frame read(DataInputStream in) throws IOException {
        int first;
        try {
            first = in.readUnsignedShort();
        } catch (EOFException e) {
            return null;
        }
        int second = in.readUnsignedShort();
        int flagsAndLength = in.readInt();
        int length = flagsAndLength & 0xffffff;
        if (length > LONGEST) {
            throw new IOException("a SPDY frame of " + length + " bytes; expected at most " + LONGEST);
        }
        boolean control = (first & CONTROL) != 0;
        if (control && (first & ~CONTROL) != VERSION) {
            throw new IOException("a frame of SPDY version " + (first & ~CONTROL) + "; expected " + VERSION);
        }
        byte[] payload = in.readNBytes(length);
        if (payload.length < length) {
            return null;
        }
        return control
                ? new Frame(second, 0, flagsAndLength >>> 24, payload)
                : new Frame(DATA, first << 16 | second, flagsAndLength >>> 24, payload);
    }

    /** Encodes the frame. */
    byte[] bytes() {
        return bytes(type, stream, flags, payload, 0, payload.length);
    }

    /** Encodes a data frame from a range of an array. */
    static byte[] data(int stream, int flags, byte[] bytes, int from, int length) {
        return bytes(DATA, stream, flags, bytes, from, length);
    }

    private static byte[] bytes(int type, int stream, int flags, byte[] payload, int from, int length) {
        ByteBuffer frame = ByteBuffer.allocate(HEAD + length);
        if (type == DATA) {
            frame.putInt(stream);
        } else {
            frame.putShort((short) (CONTROL | VERSION)).putShort((short) type);
        }
        return frame.putInt(flags << 24 | length).put(payload, from, length).array();
    }
}
