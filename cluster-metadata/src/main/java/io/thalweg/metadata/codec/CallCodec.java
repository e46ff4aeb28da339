package io.thalweg.metadata.codec;

import com.google.protobuf.ByteString;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.proto.v1.OnceCommand;
import io.thalweg.proto.v1.StoredAttempt;
import io.thalweg.proto.v1.StoredCallResult;
import java.util.UUID;

/** Admin calls and their results, to and from messages. Readers throw {@code IllegalArgumentException}. */
public final class CallCodec {

    private CallCodec() {}

    public static StoredAttempt write(UserAttempt attempt) {
        return StoredAttempt.newBuilder()
                .setUser(attempt.user())
                .setCall(attempt.call().toString())
                .setNumber(attempt.number())
                .build();
    }

    static StoredCallResult write(CallResult result) {
        return StoredCallResult.newBuilder()
                .setAttempt(write(result.attempt()))
                .setExecution(result.step().execution())
                .setStep(result.step().number())
                .setAccepted(result.step().accepted())
                .addAllAcceptedItems(result.step().items())
                .setIndex(result.index())
                .setResponse(ByteString.copyFrom(result.response().toByteArray()))
                .build();
    }

    static OnceCommand write(Command.Once once) {
        return OnceCommand.newBuilder()
                .setAttempt(write(once.attempt()))
                .setExecution(once.execution())
                .setStep(once.step())
                .setResponse(ByteString.copyFrom(once.response().toByteArray()))
                .setCommand(CommandCodec.toProto(once.command()))
                .build();
    }

    public static UserAttempt read(StoredAttempt message) {
        return new UserAttempt(message.getUser(), UUID.fromString(message.getCall()), message.getNumber());
    }

    static CallResult read(StoredCallResult message) {
        return new CallResult(
                read(message.getAttempt()),
                new CallResult.Step(
                        message.getExecution(),
                        message.getStep(),
                        message.getAccepted(),
                        message.getAcceptedItemsList()),
                message.getIndex(),
                new CallResponse(message.getResponse().toByteArray()));
    }

    static Command read(OnceCommand message) {
        if (message.getCommand().hasOnce() || message.getCommand().hasAttempt()) {
            throw new IllegalArgumentException("calls cannot be nested");
        }
        return new Command.Once(
                read(message.getAttempt()),
                message.getExecution(),
                message.getStep(),
                new CallResponse(message.getResponse().toByteArray()),
                CommandReader.read(message.getCommand()));
    }
}
