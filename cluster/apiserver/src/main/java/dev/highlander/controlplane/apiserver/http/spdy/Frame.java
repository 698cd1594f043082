package dev.highlander.controlplane.apiserver.http.spdy;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One frame, as section 2.2 of the SPDY/3.1 draft lays it out: eight bytes of head, then the payload.
 *
 * @param type which control frame, or {@link #DATA}
 * @param stream the stream that a data frame belongs to; 0 for control frames, which name it in their payload
 * @param flags the flags, of which only {@link #FIN} matters here
 * @param payload the rest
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
    /** The sender says nothing more on the stream. */
    static final int FIN = 1;

    /** Larger ones are an attack or an error; clients send 32 KiB at most. */
    static final int LONGEST = 1 << 20;

    private static final int HEAD = 8;
    private static final int CONTROL = 0x8000;
    private static final int VERSION = 3;
    private static final int NUMBER = 0x7fffffff;

    /** A control frame. */
    static Frame control(int type, int flags, byte[] payload) {
        return new Frame(type, 0, flags, payload);
    }

    /** A control frame whose payload are whole numbers. */
    static Frame control(int type, int... numbers) {
        ByteBuffer payload = ByteBuffer.allocate(4 * numbers.length);
        for (int number : numbers) {
            payload.putInt(number);
        }
        return new Frame(type, 0, 0, payload.array());
    }

    /** The payload's first number, most often a stream's. */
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

    /** The frame as it is sent. */
    byte[] bytes() {
        return bytes(type, stream, flags, payload, 0, payload.length);
    }

    /** A data frame as it is sent, made from a piece of an array. */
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
