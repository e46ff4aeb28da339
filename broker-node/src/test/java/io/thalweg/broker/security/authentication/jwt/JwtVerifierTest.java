package io.thalweg.broker.security.authentication.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.SecretBytes;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JwtVerifierTest {

    private static final long NOW_SECONDS = 1_000;

    private final JwtVerifier verifier = TestIssuer.FIRST.verifier("sub");

    private static JWTClaimsSet.Builder good() {
        return TestIssuer.claims(2_000);
    }

    private Verdict judge(String token) {
        return verifier.verify(token).judge(AccessImage.EMPTY, NOW_SECONDS * 1_000);
    }

    @Test
    void shouldNameTheSubjectUntilTheTokenExpires() {
        assertThat(judge(TestIssuer.FIRST.sign(good().claim("nbf", NOW_SECONDS + 60)))
                        .principal())
                .isEqualTo(new Principal(TestIssuer.USER, CredentialKind.JWT, false, 2_000_000));
        assertThat(judge(TestIssuer.FIRST.token(NOW_SECONDS)).outcome()).isEqualTo(Verdict.Outcome.EXPIRED);
    }

    @Test
    void shouldRefuseWrongClaimsOfTheRightIssuer() {
        List<JWTClaimsSet.Builder> wrong = List.of(
                good().issuer(TestIssuer.ISSUER + "/"),
                good().issuer(null),
                good().audience("other"),
                good().claim("aud", null),
                good().claim("exp", null),
                good().claim("nbf", NOW_SECONDS + 61),
                good().claim("iat", NOW_SECONDS + 61),
                good().subject(null),
                good().subject(""),
                good().subject("admin"),
                good().subject("*"));

        for (JWTClaimsSet.Builder claims : wrong) {
            assertThat(judge(TestIssuer.FIRST.sign(claims)).outcome())
                    .as("%s", claims.build())
                    .isEqualTo(Verdict.Outcome.INVALID);
        }
    }

    @Test
    void shouldRefuseAndNotRememberWhatTheIssuerDidNotSign() throws JOSEException {
        String real = TestIssuer.FIRST.sign(good());
        List<String> forged = List.of(
                new PlainJWT(good().build()).serialize(),
                TestIssuer.sign(new JWSHeader(JWSAlgorithm.HS256), good(), new MACSigner(TestIssuer.FIRST.keySet())),
                new TestIssuer("first").sign(good()),
                real.substring(0, real.lastIndexOf('.') + 1) + "A".repeat(86),
                Base64.getUrlEncoder().encodeToString(("{\"a\":" + "[".repeat(10_000)).getBytes(StandardCharsets.UTF_8))
                        + ".e30.AA");

        for (String token : forged) {
            assertThat(judge(token).outcome()).isEqualTo(Verdict.Outcome.INVALID);
            assertThat(verifier.remembered(SecretBytes.of(HashFunction.SHA_256.hash(token))))
                    .isNull();
        }
        assertThat(verifier.takeKeyMissed()).isFalse();
    }

    @Test
    void shouldEndAVerifiedTokenWhenItsKeyIsReplacedUnderTheSameId() throws ParseException {
        Credential credential = verifier.verify(TestIssuer.FIRST.sign(good()));

        verifier.use(IssuerKeys.parse(TestIssuer.FIRST.keySet()));
        assertThat(credential.judge(AccessImage.EMPTY, 0).isAccepted()).isTrue();
        verifier.use(IssuerKeys.parse(new TestIssuer("first").keySet()));
        assertThat(credential.judge(AccessImage.EMPTY, 0).isAccepted()).isFalse();
    }

    @Test
    void shouldUseAnRsaKeyOnlyWithItsAlgorithm() throws Exception {
        RSAKey key = new RSAKeyGenerator(2_048).algorithm(JWSAlgorithm.RS256).generate();
        verifier.use(IssuerKeys.parse(new JWKSet(key).toString()));
        JWSSigner signer = new RSASSASigner(key);

        assertThat(judge(TestIssuer.sign(new JWSHeader(JWSAlgorithm.RS256), good(), signer))
                        .isAccepted())
                .isTrue();
        assertThat(judge(TestIssuer.sign(new JWSHeader(JWSAlgorithm.PS256), good(), signer))
                        .isAccepted())
                .isFalse();
    }

    @Test
    void shouldLeaveOutKeysThatAreShortSymmetricOrForEncryption() throws Exception {
        List<JWK> keys = List.of(
                new RSAKeyGenerator(1_024, true).generate(),
                JWK.parse("{\"kty\":\"oct\",\"k\":\"AAAA\"}"),
                new ECKeyGenerator(Curve.P_256).keyUse(KeyUse.ENCRYPTION).generate());

        assertThat(IssuerKeys.parse(new JWKSet(keys).toString(false)).size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeAnEmailAddressOnlyIfItIsVerified(boolean verified) {
        String token =
                TestIssuer.FIRST.sign(good().claim("email", "a@shop.invalid").claim("email_verified", verified));

        Verdict verdict = TestIssuer.FIRST.verifier("email").verify(token).judge(AccessImage.EMPTY, 0);

        assertThat(verdict.principal().name()).isEqualTo(verified ? "a@shop.invalid" : "");
    }
}
