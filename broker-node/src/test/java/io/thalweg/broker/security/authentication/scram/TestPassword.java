package io.thalweg.broker.security.authentication.scram;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The client's side of SCRAM, with the salt and the rounds of the example in RFC 7677. */
public final class TestPassword {

    public static final TestPassword PENCIL = new TestPassword("pencil", ScramMechanism.SHA_256);
    public static final TestPassword OTHER = new TestPassword("other", ScramMechanism.SHA_256);

    private final HashFunction function;
    private final byte[] clientKey;
    private final ScramVerifier verifier;

    TestPassword(String password, ScramMechanism mechanism) {
        function = HashFunction.valueOf(mechanism.name());
        byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
        int bits = mechanism.keyBytes() * Byte.SIZE;
        SecretBytes salted;
        try {
            salted = SecretBytes.of(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 4_096, bits))
                    .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
        clientKey = function.hmac(salted.toByteArray(), "Client Key");
        verifier = new ScramVerifier(
                mechanism,
                SecretBytes.of(salt),
                4_096,
                SecretBytes.of(function.hash(clientKey)),
                SecretBytes.of(function.hmac(salted.toByteArray(), "Server Key")));
    }

    public User user(String name) {
        return new User(name, false, false, List.of(verifier), 1);
    }

    public String clientFinal(String clientFirst, String serverFirst) {
        return prove(clientFirst, serverFirst, "c=biws," + serverFirst.substring(0, serverFirst.indexOf(',')));
    }

    String prove(String clientFirst, String serverFirst, String withoutProof) {
        byte[] proof = function.hmac(
                verifier.storedKey().toByteArray(), clientFirst.substring(3) + "," + serverFirst + "," + withoutProof);
        for (int index = 0; index < proof.length; index++) {
            proof[index] ^= clientKey[index];
        }
        return withoutProof + ",p=" + Base64.getEncoder().encodeToString(proof);
    }
}
