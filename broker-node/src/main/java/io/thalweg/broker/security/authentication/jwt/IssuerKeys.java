package io.thalweg.broker.security.authentication.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The public keys of an issuer that may sign tokens: RSA of 2048 bits or more, and the NIST curves. Immutable. */
public final class IssuerKeys {

    private static final int FEWEST_RSA_BITS = 2_048;
    private static final int MAX_SHOWN_ID_CHARS = 100;
    /** Bounds what one token costs that does not name its key. */
    private static final int MOST_TRIED = 4;

    private static final Set<JWSAlgorithm> OF_RSA = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512);
    private static final Map<Curve, JWSAlgorithm> OF_CURVE =
            Map.of(Curve.P_256, JWSAlgorithm.ES256, Curve.P_384, JWSAlgorithm.ES384, Curve.P_521, JWSAlgorithm.ES512);

    /** One key; its {@code thumbprint} (RFC 7638) is the same in every set that has it. */
    record Key(@Nullable String id, String thumbprint, Set<JWSAlgorithm> algorithms, JWSVerifier verifier) {}

    private final List<Key> keys;
    private final Set<String> thumbprints;
    private final List<String> ignored;

    private IssuerKeys(List<Key> keys, List<String> ignored) {
        this.keys = List.copyOf(keys);
        this.thumbprints = keys.stream().map(Key::thumbprint).collect(Collectors.toUnmodifiableSet());
        this.ignored = List.copyOf(ignored);
    }

    /**
     * Reads a JSON Web Key Set. As RFC 7517, section 5, recommends, an entry that is malformed or unsupported is
     * ignored, and the other keys are used.
     *
     * @throws ParseException if the text is not a key set; the message does not repeat it
     */
    public static IssuerKeys parse(String json) throws ParseException {
        List<Key> keys = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        List<?> entries = entries(json);
        for (int index = 0; index < entries.size(); index++) {
            Object entry = entries.get(index);
            try {
                JWK key = JWK.parse(members(entry));
                Set<JWSAlgorithm> algorithms = algorithms(key);
                if (isForSignatures(key) && algorithms.isEmpty()) {
                    ignored.add(label(index, entry) + " has an unsupported type, size, curve or algorithm");
                } else if (isForSignatures(key)) {
                    JWSVerifier verifier =
                            key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey());
                    keys.add(new Key(key.getKeyID(), key.computeThumbprint().toString(), algorithms, verifier));
                }
            } catch (ParseException | JOSEException | RuntimeException e) {
                // The library reports some malformed input unchecked, and its messages may repeat key material.
                ignored.add(label(index, entry) + " is malformed, or has an unknown type");
            }
        }
        return new IssuerKeys(keys, ignored);
    }

    private static List<?> entries(String json) throws ParseException {
        String problem = "It is not a JSON Web Key Set, {\"keys\":[...]}.";
        Object entries;
        try {
            entries = JSONObjectUtils.parse(json).get("keys");
        } catch (ParseException | RuntimeException e) {
            throw new ParseException(problem, 0);
        }
        if (entries instanceof List<?> list) {
            return list;
        }
        throw new ParseException(problem, 0);
    }

    /** Empty if the entry is not a JSON object. */
    private static Map<String, Object> members(@Nullable Object entry) {
        Map<String, Object> members = new HashMap<>();
        if (entry instanceof Map<?, ?> object) {
            object.forEach((name, value) -> members.put(String.valueOf(name), value));
        }
        return members;
    }

    private static String label(int index, @Nullable Object entry) {
        return "keys[" + index + "]"
                + (members(entry).get("kid") instanceof String id && id.length() <= MAX_SHOWN_ID_CHARS
                        ? " (kid " + id + ")"
                        : "");
    }

    private static boolean isForSignatures(JWK key) {
        return (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
                && (key.getKeyOperations() == null || key.getKeyOperations().contains(KeyOperation.VERIFY));
    }

    private static Set<JWSAlgorithm> algorithms(JWK key) {
        Set<JWSAlgorithm> possible = Set.of();
        if (key instanceof RSAKey rsa && rsa.getModulus().decodeToBigInteger().bitLength() >= FEWEST_RSA_BITS) {
            possible = OF_RSA;
        } else if (key instanceof ECKey ec && OF_CURVE.containsKey(ec.getCurve())) {
            possible = Set.of(OF_CURVE.get(ec.getCurve()));
        }
        return possible.stream()
                .filter(each -> key.getAlgorithm() == null
                        || each.getName().equals(key.getAlgorithm().getName()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** How many keys may sign. */
    public int size() {
        return keys.size();
    }

    /** Describes each entry that cannot be used. Encryption keys are expected in a set, and are not listed. */
    public List<String> ignored() {
        return ignored;
    }

    static boolean allows(JWSAlgorithm algorithm) {
        return OF_RSA.contains(algorithm) || OF_CURVE.containsValue(algorithm);
    }

    /** The keys that may have signed. A key or a URL in the header is never looked at. */
    List<Key> candidates(JWSHeader header) {
        return keys.stream()
                .filter(key -> header.getKeyID() == null || header.getKeyID().equals(key.id()))
                .filter(key -> key.algorithms().contains(header.getAlgorithm()))
                .limit(MOST_TRIED)
                .toList();
    }

    boolean has(String thumbprint) {
        return thumbprints.contains(thumbprint);
    }
}
