package io.thalweg.system.doors.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;

/** Makes JWTs with the JDK alone, also those that a library would refuse to make. */
public record SigningKey(String id, KeyPair pair) {

    public static SigningKey create(String id) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return new SigningKey(id, generator.generateKeyPair());
    }

    public String sign(Map<String, Object> claims) {
        try {
            String content = content("RS256", claims);
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(pair.getPrivate());
            signature.update(content.getBytes(UTF_8));
            return content + "." + encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public String unsigned(Map<String, Object> claims) {
        return content("none", claims) + ".";
    }

    /** HS256 with the public key as its secret: valid for whoever lets the token choose the algorithm. */
    public String signWithPublicKey(Map<String, Object> claims) throws GeneralSecurityException {
        String content = content("HS256", claims);
        return content + "." + encode(Login.hmac(pair.getPublic().getEncoded(), content));
    }

    String jwk() {
        RSAPublicKey key = (RSAPublicKey) pair.getPublic();
        return json(Map.of(
                "kty",
                "RSA",
                "use",
                "sig",
                "kid",
                id,
                "n",
                encode(key.getModulus()),
                "e",
                encode(key.getPublicExponent())));
    }

    private String content(String algorithm, Map<String, Object> claims) {
        return encode(json(Map.of("alg", algorithm, "kid", id)).getBytes(UTF_8)) + "."
                + encode(json(claims).getBytes(UTF_8));
    }

    private static String json(Map<String, Object> members) {
        return members.entrySet().stream()
                .map(member -> "\"" + member.getKey() + "\":"
                        + (member.getValue() instanceof String text ? "\"" + text + "\"" : member.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String encode(BigInteger number) {
        byte[] signed = number.toByteArray();
        return encode(Arrays.copyOfRange(signed, signed[0] == 0 ? 1 : 0, signed.length));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
