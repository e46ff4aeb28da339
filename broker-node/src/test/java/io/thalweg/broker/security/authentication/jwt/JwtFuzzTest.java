package io.thalweg.broker.security.authentication.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.fuzzing.FuzzRules;
import io.thalweg.metadata.image.AccessImage;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Base64;
import java.util.List;

/** Any bytes as a key set, and as the header or the claims of a token without a true signature. */
final class JwtFuzzTest implements FuzzRules {

    private static final byte[] HEADER =
            "{\"alg\":\"ES256\",\"kid\":\"first\",\"typ\":\"JWT\"}".getBytes(StandardCharsets.UTF_8);
    private static final byte[] CLAIMS =
            TestIssuer.claims(2_000).build().toString().getBytes(StandardCharsets.UTF_8);

    private final JwtVerifier verifier = TestIssuer.FIRST.verifier("sub");

    @Override
    public List<byte[]> seeds() {
        String keys = "{\"keys\":[{\"kty\":\"RSA\",\"use\":\"sig\",\"e\":\"AQAB\",\"n\":\"" + "_".repeat(344) + "\"}]}";
        return List.of(HEADER, CLAIMS, keys.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void feed(byte[] input) {
        assertRefused(input, CLAIMS);
        assertRefused(HEADER, input);
        try {
            IssuerKeys.parse(new String(input, StandardCharsets.UTF_8));
        } catch (ParseException e) {
            assertThat(e).hasMessageStartingWith("It is not a JSON Web Key Set");
        }
    }

    private void assertRefused(byte[] header, byte[] claims) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String token = base64.encodeToString(header) + "." + base64.encodeToString(claims) + ".AAAA";
        assertThat(verifier.verify(token).judge(AccessImage.EMPTY, 0).outcome()).isEqualTo(Verdict.Outcome.INVALID);
    }
}
