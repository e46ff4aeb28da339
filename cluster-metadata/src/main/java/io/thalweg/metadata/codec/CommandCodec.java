package io.thalweg.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.metadata.command.Command;

/**
 * Commands to and from {@code thalweg.v1.Command}. {@code decode} never throws: what can't be read is
 * {@link Command.Undecodable}.
 */
public final class CommandCodec {

    private CommandCodec() {}

    /** Bytes for the log. */
    public static byte[] encode(Command command) {
        return CanonicalBytes.of(toProto(command));
    }

    public static io.thalweg.proto.v1.Command toProto(Command command) {
        return command.dispatch(new CommandWriter());
    }

    /** Reads a command that is proposed for the log. */
    public static Command decode(byte[] bytes) {
        try {
            return decode(io.thalweg.proto.v1.Command.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            return new Command.Undecodable("not a command message");
        }
    }

    /** As {@link #decode(byte[])}, from a message. */
    public static Command decode(io.thalweg.proto.v1.Command message) {
        try {
            return CommandReader.read(message);
        } catch (IllegalArgumentException e) {
            return new Command.Undecodable(message.getCommandCase() + ": " + e.getMessage());
        }
    }

    /**
     * Reads a committed command. Leaders up to 0.5.0 log an invalid registration as an empty message, which changes
     * nothing.
     *
     * @throws IllegalStateException if it is undecodable, because skipping it would lead to a wrong image
     */
    public static Command decodeCommitted(byte[] bytes) {
        return bytes.length == 0 ? new Command.Barrier() : requireDecoded(decode(bytes));
    }

    /** As {@link #decodeCommitted(byte[])}, from a message. */
    public static Command decodeCommitted(io.thalweg.proto.v1.Command message) {
        return message.getSerializedSize() == 0 ? new Command.Barrier() : requireDecoded(decode(message));
    }

    private static Command requireDecoded(Command command) {
        if (command instanceof Command.Undecodable undecodable) {
            throw new IllegalStateException("a committed metadata command cannot be decoded (" + undecodable.problem()
                    + "): start this broker with the version that the other brokers run");
        }
        return command;
    }

    /** The registration that opens a session. */
    public static Command registration(io.thalweg.proto.v1.RegisterBroker message) {
        return decode(io.thalweg.proto.v1.Command.newBuilder()
                .setRegisterBroker(message)
                .build());
    }
}
