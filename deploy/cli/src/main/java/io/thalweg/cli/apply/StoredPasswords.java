package io.thalweg.cli.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.proto.v1.ExportAccessResponse;
import io.thalweg.proto.v1.ScramVerifier;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares passwords with the cluster's SCRAM verifiers. Setting an unchanged password would end the user's sessions,
 * and a trial login would be audited as a failure if the password differs.
 */
final class StoredPasswords {
    private final Map<String, List<ScramVerifier>> verifiers = new HashMap<>();

    StoredPasswords(ExportedAccess access) {
        try {
            ExportAccessResponse.parseFrom(Base64.getDecoder().decode(access.encoded()))
                    .getUsersList()
                    .forEach(user -> verifiers.put(user.getName(), user.getVerifiersList()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the client exported users in an unknown format", e);
        }
    }

    /** Whether the user has this password for every mechanism. */
    boolean has(String user, String password) {
        List<ScramVerifier> stored = verifiers.getOrDefault(user, List.of());
        return Stream.of(HashFunction.values())
                .allMatch(hash -> stored.stream().anyMatch(verifier -> matches(verifier, hash, password)));
    }

    private static boolean matches(ScramVerifier verifier, HashFunction hash, String password) {
        if (!verifier.getMechanism().name().endsWith(hash.name())) {
            return false;
        }
        byte[] salted = hash.pbkdf2(password, verifier.getSalt().toByteArray(), verifier.getIterations());
        return MessageDigest.isEqual(
                hash.storedKey(salted), verifier.getStoredKey().toByteArray());
    }
}
