package io.thalweg.cli;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code thalweg whoami} with a JWT. */
final class CallerRolesIT {
    private static final String ISSUER = "https://issuer.test";
    private final long expirySeconds = Instant.now().getEpochSecond() + 3_600;

    @Test
    void shouldShowTheRolesOrWhyThereAreNone(@TempDir Path home) throws IOException, JOSEException {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        Path keys = Files.writeString(home.resolve("keys"), new JWKSet(key).toString());
        Files.writeString(home.resolve("member"), token(key, "groups"));
        Files.writeString(home.resolve("misnamed"), token(key, "teams"));
        var settings = Map.of(
                "oidc.issuer",
                ISSUER,
                "oidc.audience",
                "thalweg",
                "oidc.keys",
                keys.toString(),
                "oidc.roles.claim",
                "groups");
        try (var cluster = new CopiedCluster(home.resolve("cluster"), settings)) {
            var shell = new Shell(home);
            shell.export("THALWEG_PROFILE", cluster.name());

            shell.ok("whoami --token-file ~/member", "ROLES\naudit\npayments\n");
            shell.ok(
                    "whoami --token-file ~/member -o json",
                    "\"roles\":[\"audit\",\"payments\"],\"rolesNote\":null",
                    "\"expires\":\"2");
            shell.ok("whoami --token-file ~/misnamed", "(none)", "claim", "groups");
        }
    }

    private String token(ECKey key, String rolesClaim) throws JOSEException {
        Map<String, Object> claims = Map.of(
                "iss",
                ISSUER,
                "aud",
                "thalweg",
                "sub",
                "ann",
                "exp",
                expirySeconds,
                rolesClaim,
                List.of("payments", "audit"));
        var token = new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }
}
