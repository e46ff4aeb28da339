package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Values and commands for tests of access. */
public final class AccessFixture {

    private AccessFixture() {}

    /** An open cluster at the feature level of access, with active brokers that require TLS. */
    public static ClusterFixture withBrokers(int count) {
        return withBrokers(count, FeatureLevel.ACCESS);
    }

    /** The same at another feature level. */
    public static ClusterFixture withBrokers(int count, int level) {
        ClusterFixture cluster = new ClusterFixture();
        for (int id = 1; id <= count; id++) {
            cluster.accept(life(id, 1, level, BrokerSecurity.TLS_REQUIRED));
            cluster.activate(id);
        }
        return cluster;
    }

    static Command life(int id, long incarnation, int level, BrokerSecurity security) {
        return register(ClusterFixture.registration(id, incarnation, RestartKind.LOSSY, 0, 0), level, security);
    }

    static Command register(BrokerRegistration plain, int level, BrokerSecurity security) {
        return new Command.RegisterBroker(new BrokerRegistration(
                plain.id(),
                plain.incarnation(),
                plain.storageId(),
                plain.listeners(),
                plain.rack(),
                plain.restartKind(),
                plain.previousEpoch(),
                plain.storagePosition(),
                plain.lossyPartitions(),
                level,
                security));
    }

    /** Of a super user, planned on that image. */
    static Command command(ClusterImage image, AccessChange change) {
        return new Command.ChangeAccess(image.index(), true, bytes(32, (int) image.index()), change);
    }

    static List<ScramVerifier> password(int which) {
        return Stream.of(ScramMechanism.values())
                .map(mechanism -> new ScramVerifier(
                        mechanism,
                        bytes(32, which),
                        4_096,
                        bytes(mechanism.keyBytes(), which + 1),
                        bytes(mechanism.keyBytes(), which + 2)))
                .toList();
    }

    static ApiToken token(int number, String user, long createdMillis, long expiresMillis) {
        return new ApiToken(tokenId(number), user, bytes(32, number), "for tests", createdMillis, expiresMillis);
    }

    static String tokenId(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    static AccessRule rule(String user, String topic, Permission permission) {
        return new AccessRule(user, ResourceType.TOPIC, PatternType.LITERAL, topic, Operation.READ, permission);
    }

    static SecretBytes bytes(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return SecretBytes.of(bytes);
    }
}
