package io.thalweg.broker.config;

import java.util.List;
import java.util.stream.Stream;

/** The keys of {@link SettingCatalogue} that secure a broker. Immutable. */
final class SecurityCatalogue {

    static final String TLS_CERTIFICATE = "tls.certificate";
    static final String TLS_KEY = "tls.key";
    static final String TLS_CA = "tls.ca";
    static final String TLS_MODE = "tls.mode";
    static final String TLS_USER = "tls.user";
    static final String PEER_CERTIFICATE = "peer.tls.certificate";
    static final String PEER_KEY = "peer.tls.key";
    static final String PEER_CA = "peer.tls.ca";
    static final String HTTP_TLS = "http.tls";
    static final String ACCESS_LISTING = "access.listing";
    static final String ADMIN_SECRET_FILE = "admin.secret.file";
    static final String OIDC_ISSUER = "oidc.issuer";
    static final String OIDC_AUDIENCE = "oidc.audience";
    static final String OIDC_AUDIENCE_CLAIM = "oidc.audience.claim";
    static final String OIDC_KEYS = "oidc.keys";
    static final String OIDC_KEYS_CA = "oidc.keys.ca";
    static final String OIDC_KEYS_TOKEN_FILE = "oidc.keys.token.file";
    static final String OIDC_USER_CLAIM = "oidc.user.claim";
    static final String OIDC_ROLES_CLAIM = "oidc.roles.claim";
    static final String OIDC_REQUIRED_CLAIMS = "oidc.required.claims";
    static final String INSECURE = "insecure";

    static final String PEM = "the path of a PEM file";
    static final String FILE = "the path of a file";
    static final String WORD = "text without spaces or quotes";
    static final String CLAIM = "a claim name, or a JSON pointer that starts with /";
    static final String PAIRS = "NAME=VALUE, separated by commas";
    static final String BOOLEAN = "true or false";

    private static final List<Setting> OWN = List.of(
            new Setting(
                    TLS_CERTIFICATE,
                    "",
                    PEM,
                    "The broker's certificate, followed by its chain; if not set, all ports are plaintext."),
            new Setting(TLS_KEY, "", PEM, "The unencrypted private key of tls.certificate."),
            new Setting(TLS_CA, "", PEM, "The CAs that sign client and broker certificates; no other CA is trusted."),
            new Setting(
                    TLS_MODE,
                    "required",
                    "optional, preferred or required",
                    "For migrating to TLS: optional and preferred also accept plaintext, and optional connects to other"
                            + " brokers in plaintext."),
            new Setting(
                    TLS_USER, "cn", "cn, uri or dn", "The field of a client certificate that contains the user name."),
            new Setting(
                    PEER_CERTIFICATE,
                    "",
                    PEM,
                    "The certificate for connections between brokers; by default tls.certificate."),
            new Setting(PEER_KEY, "", PEM, "The private key for connections between brokers; by default tls.key."),
            new Setting(PEER_CA, "", PEM, "The CAs that sign broker certificates; by default tls.ca."),
            new Setting(
                    HTTP_TLS,
                    "false",
                    BOOLEAN,
                    "Whether the console, metrics and health endpoints are served over HTTPS with tls.certificate."),
            new Setting(
                    ACCESS_LISTING,
                    "auto",
                    "auto, acls or superusers",
                    "Whether ACLs on the cluster permit listing ACLs and quotas, or only super users may list them; auto"
                            + " is acls in a cluster that was created with release 0.6.0 or later."),
            new Setting(
                    ADMIN_SECRET_FILE,
                    "",
                    FILE,
                    "The file that contains the secret of the super user admin, at least 32 characters; the same on all"
                            + " brokers."),
            new Setting(
                    OIDC_ISSUER,
                    "",
                    WORD,
                    "The issuer whose JWTs are accepted; must match the iss claim exactly. By default, the"
                            + " issuer of the token in oidc.keys.token.file."),
            new Setting(OIDC_AUDIENCE, "", WORD, "The value that the audience claim of a JWT must contain."),
            new Setting(OIDC_AUDIENCE_CLAIM, "aud", CLAIM, "The JWT claim that is compared with oidc.audience."),
            new Setting(OIDC_KEYS, "", FILE + ", or an https URL", "The issuer's public keys, a JSON Web Key Set."),
            new Setting(
                    OIDC_KEYS_CA,
                    "",
                    PEM,
                    "The CAs for verifying the server at oidc.keys; by default the JVM's trust store."),
            new Setting(
                    OIDC_KEYS_TOKEN_FILE,
                    "",
                    FILE,
                    "The file that contains a bearer token for the server at oidc.keys."),
            new Setting(OIDC_USER_CLAIM, "sub", WORD, "The JWT claim that contains the user name."),
            new Setting(OIDC_ROLES_CLAIM, "", CLAIM, "The JWT claim that contains the roles."),
            new Setting(
                    OIDC_REQUIRED_CLAIMS,
                    "",
                    PAIRS,
                    "The claims that a JWT must have; repeat a name to allow several values."),
            new Setting(
                    INSECURE,
                    "false",
                    BOOLEAN,
                    "Whether other hosts may use the broker without TLS or a credential. Otherwise, a broker without TLS and an admin secret listens only on loopback."));

    /** In the order of the manual. */
    static final List<Setting> ALL =
            Stream.concat(OWN.stream(), CiSettings.CATALOGUE.stream()).toList();

    private SecurityCatalogue() {}
}
