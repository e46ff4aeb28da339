package io.thalweg.system.doors.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.proto.v1.LoginRequest;
import io.thalweg.proto.v1.LoginResponse;
import io.thalweg.proto.v1.ScramMechanism;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The client's side of one SCRAM-SHA-256 exchange, after RFC 5802 and independent of the SDK's. */
public final class Login {
    private final Call call;
    private final String first;
    private final String challenge;

    /** Sends the first message, always with the same nonce, and waits for the challenge. */
    public Login(Stub stub, String user) throws IOException {
        first = "n=" + user + ",r=the-same-client-nonce-each-time";
        call = stub.open("Login", null).send(opening("n,," + first));
        challenge = LoginResponse.parseFrom(call.answer()).getMessage();
    }

    public static LoginRequest opening(String message) {
        return LoginRequest.newBuilder()
                .setMechanism(ScramMechanism.SCRAM_MECHANISM_SHA_256)
                .setMessage(message)
                .build();
    }

    public String nonce() {
        return attribute(0);
    }

    public String salt() {
        return attribute(1);
    }

    public int iterations() {
        return Integer.parseInt(attribute(2));
    }

    /** The last message, with a proof that is right for this password and this nonce. */
    public String proof(String password, String nonce) throws GeneralSecurityException {
        byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(
                        password.toCharArray(), Base64.getDecoder().decode(salt()), iterations(), 256))
                .getEncoded();
        String last = "c=biws,r=" + nonce;
        byte[] clientKey = hmac(salted, "Client Key");
        byte[] proof =
                hmac(MessageDigest.getInstance("SHA-256").digest(clientKey), first + "," + challenge + "," + last);
        for (int index = 0; index < proof.length; index++) {
            proof[index] ^= clientKey[index];
        }
        return last + ",p=" + Base64.getEncoder().encodeToString(proof);
    }

    /** A last message that is well-formed, wrong, and costs nothing to make. */
    public String wrongProof() {
        return "c=biws,r=" + nonce() + ",p=" + Base64.getEncoder().encodeToString(new byte[32]);
    }

    public Call finish(String message) {
        return call.send(LoginRequest.newBuilder().setMessage(message).build());
    }

    private String attribute(int index) {
        return challenge.split(",", -1)[index].substring(2);
    }

    static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
