package dev.highlander.e2e.csi;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/** A Protocol Buffers message whose fields go by their numbers: the few messages of the driver need no generated code. */
record Message(UnknownFieldSet fields) {
    static final Message EMPTY = new Message(UnknownFieldSet.getDefaultInstance());
    static final MethodDescriptor.Marshaller<Message> MARSHALLER = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Message message) {
            return message.fields.toByteString().newInput();
        }

        @Override
        public Message parse(InputStream stream) {
            try {
                return new Message(UnknownFieldSet.parseFrom(stream));
            } catch (IOException e) {
                throw Status.INVALID_ARGUMENT.withDescription("cannot parse the request").withCause(e)
                        .asRuntimeException();
            }
        }
    };

    String string(int number) {
        return ByteString.copyFrom(fields.getField(number).getLengthDelimitedList()).toStringUtf8();
    }

    boolean flag(int number) {
        return fields.getField(number).getVarintList().contains(1L);
    }

    Message with(int number, String value) {
        return with(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(value)));
    }

    Message with(int number, Message value) {
        return with(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value.fields.toByteString()));
    }

    Message with(int number, long value) {
        return with(number, UnknownFieldSet.Field.newBuilder().addVarint(value));
    }

    private Message with(int number, UnknownFieldSet.Field.Builder field) {
        return new Message(fields.toBuilder().mergeField(number, field.build()).build());
    }
}
