package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SslAuthenticationException;

/** Translates the exceptions of Kafka's client into the failures of a command. */
final class KafkaFailures {
    private static final int MAX_CAUSES = 6;

    private KafkaFailures() {}

    /**
     * Returns a retriable {@link ThalwegException} if waiting may help, and otherwise a {@link CommandFailure}.
     *
     * @param action what the mirror tried, such as "list the topics"
     */
    static RuntimeException of(String action, Throwable failure) {
        String message = "cannot " + action + " in Kafka: " + text(failure);
        if (failure instanceof SslAuthenticationException) {
            return new CommandFailure(
                    ExitCode.REFUSED, "TLS_FAILED", message, "check the ssl.* settings in --kafka-config");
        }
        if (failure instanceof AuthenticationException) {
            return new CommandFailure(
                    ExitCode.REFUSED,
                    "UNAUTHENTICATED",
                    message,
                    "check security.protocol and the sasl.* settings in --kafka-config");
        }
        if (failure instanceof AuthorizationException) {
            return new CommandFailure(
                    ExitCode.REFUSED,
                    "FORBIDDEN",
                    message,
                    "allow the mirror's Kafka user Read and DescribeConfigs on the topics, Describe on the groups and,"
                            + " for --with-access, Describe on the cluster");
        }
        if (failure instanceof RetriableException && !(failure instanceof CorruptRecordException)) {
            return RetryNotes.Side.SOURCE.failure(ErrorReason.TIMED_OUT, message);
        }
        return new CommandFailure(
                ExitCode.FAILED,
                "KAFKA_FAILED",
                message,
                "check the logs of the Kafka brokers, or run the command again with THALWEG_LOG=DEBUG");
    }

    static CommandFailure unreachable(String bootstrap) {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                "UNREACHABLE",
                "no Kafka broker responds at " + bootstrap,
                "check the addresses and the brokers' advertised.listeners; for a listener with TLS or SASL, set"
                        + " security.protocol in --kafka-config");
    }

    /** Kafka's client could not be created. */
    static CommandFailure invalidSettings(RuntimeException failure) {
        // The JAAS parser quotes the token at which it stopped, which may be a password.
        boolean inJaas = causes(failure).stream()
                .flatMap(cause -> Arrays.stream(cause.getStackTrace()))
                .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"));
        return new CommandFailure(
                ExitCode.USAGE,
                "USAGE",
                "invalid Kafka client settings: " + (inJaas ? "sasl.jaas.config is malformed" : text(failure)),
                "correct --from-kafka or the file of --kafka-config");
    }

    private static String text(Throwable failure) {
        return causes(failure).stream()
                .map(cause -> cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage())
                .distinct()
                .collect(Collectors.joining(": "));
    }

    private static List<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null && causes.size() < MAX_CAUSES; cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes;
    }
}
